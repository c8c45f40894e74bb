// Validity: what an honest replica executes was asked for by a client. An honest client's request is known by its
// RequestIssued event; a faulty client may send what it likes, so with one in the run an unknown value is only wrong if
// nobody could have asked for it, which events cannot tell: such values are counted and reported. A client that only
// drops or delays messages, or that uses another group, excuses no value in the name of an honest client.

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <utility>
#include <vector>

#include "core/checker.hpp"
#include "core/component.hpp"
#include "core/text/wording.hpp"
#include "observers/checkers/consensus/safety_scope.hpp"
#include "observers/ledgers/agent_table.hpp"
#include "observers/ledgers/consensus/short_digest.hpp"
#include "words/consensus/events.hpp"
#include "words/consensus/recovery.hpp"

namespace conclave {
namespace {

/// The digests of requests, as hashes in a table with linear probing that is at most 75% full.
class DigestSet {
 public:
  std::size_t size() const { return size_; }
  bool contains(const Digest& digest) const { return places_[place_of(key_of(digest))] != kFree; }
  void insert(const Digest& digest) {
    const std::uint64_t key = key_of(digest);
    size_ += std::exchange(places_[place_of(key)], key) == kFree;
    if (4 * size_ <= 3 * places_.size()) return;
    for (const std::uint64_t moved : std::exchange(places_, std::vector<std::uint64_t>(2 * places_.size())))
      if (moved != kFree) places_[place_of(moved)] = moved;
  }

 private:
  static constexpr std::uint64_t kFree = 0;

  static std::uint64_t key_of(const Digest& digest) { return digest_hash(digest) | std::uint64_t{1} << 63; }
  std::size_t place_of(std::uint64_t key) const {
    const std::size_t mask = places_.size() - 1;
    std::size_t place = key & mask;
    while (places_[place] != kFree && places_[place] != key) place = (place + 1) & mask;
    return place;
  }

  std::vector<std::uint64_t> places_ = std::vector<std::uint64_t>(16);
  std::size_t size_ = 0;
};

class Validity final : public Checker {
 public:
  Validity(const NoOptions&, const RunFacts& facts) : roster_(facts.roster), replicas_(facts.roster) {}

  bool reads_record(const RecordType& kind) const override {
    return is_kind_among<RequestIssued, Executed, FaultInjected>(kind);
  }

  void observe(const Event& event) override {
    if (const auto* issued = event.record->as<RequestIssued>()) {
      issued_.insert(issued->digest);
      if (SafetyScope::may_forge(roster_, event.agent))
        exposed_since_ = std::min(exposed_since_, roster_.byzantine_since(event.agent));
    }
    if ((event.record->as<Executed>() || event.record->as<FaultInjected>()) && scope_.covers(event.agent)) note(event);
  }

  Verdict conclude(const RunEnd&) override {
    std::size_t unknown = 0;
    bool has_doubt = false;  // a value that is either invented or forged, so that the run shows nothing
    for (const auto& [digest, first] : executed_) {
      if (issued_.contains(digest)) continue;
      unknown++;
      has_doubt = has_doubt || !first.of_byzantine_client;
      if (exposed_since_ <= first.at.time || first.of_byzantine_client) continue;
      return {false,
              fmt::format("{} executed {} at slot {} at {:.6f} s, which no client had asked for",
                          roster_.name(first.at.agent), digest.text(), first.sequence, seconds(first.at.time)),
              executions_,
              {{first.at.agent}, {{"slot", first.sequence}}, {first.at}}};
    }
    if (executions_ == 0) return {true, "nothing was judged: no honest replica has executed anything", executions_};
    std::string detail =
        fmt::format("{}, {} issued", counted(executions_, "execution"), counted(issued_.size(), "distinct request"));
    if (unknown > 0) detail += fmt::format("; {} executed can only be a faulty client's", counted(unknown, "value"));
    const std::uint64_t excused = has_doubt ? executions_ : of_byzantine_clients_;
    return with_cases({true, std::move(detail), executions_}, {.held = executions_ - excused, .excused = excused});
  }

 private:
  struct First {
    std::uint64_t sequence;
    EventPlace at;
    bool of_byzantine_client;  ///< it may have issued the request without an event
  };
  struct Replica {
    std::uint64_t executed = 0;  ///< its highest slot
    std::uint64_t replays = 0;   ///< up to this slot, after a restart from disk
  };

  /// Judged at the end: where messages take no time, an execution can stand before its request in the same instant.
  void note(const Event& event) {
    Replica& replica = replicas_[event.agent];
    if (recovers_from_disk(event)) replica.replays = replica.executed;
    const auto* executed = event.record->as<Executed>();
    if (!executed) return;
    const bool byzantine = index(executed->client) < roster_.size() && !roster_.truthful(executed->client);
    const bool is_new = replica.replays == 0 || executed->sequence > replica.replays;
    executions_ += is_new;
    of_byzantine_clients_ += is_new && byzantine;
    replica.executed = std::max(replica.executed, executed->sequence);
    if (issued_.contains(executed->request_digest)) return;
    executed_.try_emplace(executed->request_digest, First{executed->sequence, event, byzantine});
  }

  const Roster& roster_;
  const SafetyScope scope_{roster_};
  AgentTable<Replica> replicas_;
  DigestSet issued_;
  std::map<Digest, First> executed_;  ///< before any client had issued them
  std::uint64_t executions_ = 0;
  std::uint64_t of_byzantine_clients_ = 0;
  Time exposed_since_ = kNever;  ///< From then on, a client may forge requests.
};

const bool registered = CheckerCatalog::add<Validity>(
    {.name = "validity",
     .family = "consensus",
     .summary = "every executed request was issued by a client",
     .about = "A case is an execution. Those for a Byzantine client are excused, and all are if it may have forged a "
              "value that was executed in another client's name.",
     .traits = {.checker = {.property = PropertyKind::safety}, .idle_when_silent = true}});

}  // namespace
}  // namespace conclave
