// Causal order: nobody is handed a message after one that depends on it. A message happened before another if the
// author of the other had written it, or been handed it, or been handed something that depends on it (Lamport, 1978).
// It is that relation, transitive and restricted to messages for one receiver, which counts; comparing each message
// with its immediate predecessors only would miss the triangle A->C, A->B, B->C in which the direct message is
// overtaken.
//
// The checker keeps vector clocks of its own, by true names: clock[a] counts the messages of a that an agent knows of.
// An agent's clock joins the clocks of all messages that it was handed; a message that comes when the join already
// covers its number has been overtaken. Each incarnation of an author has an entry of its own, and an agent that loses
// its state starts with an empty clock.

#include <algorithm>
#include <map>
#include <utility>
#include <vector>

#include "checkers/delivery_checker.hpp"
#include "checkers/delivery_scope.hpp"
#include "core/text/wording.hpp"
#include "observe/delivery/copy_book.hpp"
#include "observers/checkers/delivery/vector_clock.hpp"

namespace conclave {
namespace {

/// A clock has an entry for each agent, and each message in flight has a clock.
constexpr std::uint32_t kAgentsMax = 10'000;

class CausalOrder final : public DeliveryChecker {
 public:
  struct Options : DeliveryCheckerOptions {
    static const ParamTable& params() {
      static const auto table = delivery_checker_params<Options>();
      return table;
    }
  };
  CausalOrder(const Options& options, const RunFacts& facts)
      : DeliveryChecker(options, facts),
        scope_(facts, {"causal"}),
        incarnations_(facts.roster, options.faulty),
        knows_(facts.roster.size()),
        awaited_(facts.roster.size()),
        independent_(facts.roster.size()) {}

  static void check(const Options& options, const RunFacts& facts, const Value& written, Diagnostics& diagnostics) {
    DeliveryChecker::check(options, facts, written, diagnostics);
    if (facts.roster.size() > kAgentsMax)
      diagnostics.error(
          written.at, fmt::format("{} agents are too many for `causal_order`", facts.roster.size()),
          fmt::format("expected at most {}: it keeps a clock of so many entries for each message", kAgentsMax));
  }

  bool reads_record(const RecordType& kind) const override {
    return is_kind_among<MessageSubmitted, MessageReceived, FaultInjected>(kind);
  }

  void observe(const Event& event) override {
    if (const auto* submitted = event.record->as<MessageSubmitted>()) {
      if (judges(event.agent)) on_submitted(event, *submitted);
    } else if (const auto* received = event.record->as<MessageReceived>(); received && judges(event.agent)) {
      on_received(event, received->message);
    } else if (incarnations_.observe(event)) {
      knows_[index(event.agent)] = VectorClock();
      independent_[index(event.agent)].clear();
    }
  }

  Verdict conclude(const RunEnd&) override {
    const std::string detail =
        fmt::format("{} received, none overtaken by what depends on it", counted(received_, "message"));
    return with_comparisons(verdict(detail, received_), {.held = compared_});
  }

 private:
  struct Stamp {
    ClockSnapshot clock;        ///< released when no receiver is left
    std::uint32_t entry = 0;    ///< of its author in all clocks
    std::uint32_t awaited = 0;  ///< copies that have not been received
  };
  struct Delivery {
    Time at;
    std::uint64_t event = 0;
  };
  /// An author whose messages are on their way to a receiver. Only those can be overtaken.
  struct AwaitedAuthor {
    std::uint32_t entry = 0;
    std::uint32_t copies = 0;
    Delivery raised_by{};  ///< the last delivery that raised this entry of the receiver's clock
  };
  struct Copy {
    std::uint32_t stamp = 0;     ///< position in stamps_
    std::uint32_t received = 0;  ///< or exempt from causal order
  };

  void on_submitted(const Event& event, const MessageSubmitted& submitted) {
    if (!scope_.covers(event.agent, submitted)) return void(book_.submit(event.agent, submitted, {0, true}));
    const auto unused = static_cast<std::uint32_t>(entries_.size());
    const std::uint32_t entry = entries_.try_emplace({event.agent, submitted.life}, unused).first->second;
    VectorClock& own = knows_[index(event.agent)];
    own.set(entry, static_cast<std::uint32_t>(submitted.number));
    Stamp stamp{{}, entry, 0};
    submitted.to.each(event.agent, [&](AgentId to) { stamp.awaited += to != event.agent && judges(to); });
    stamp.awaited += submitted.to.list.empty() && submitted.to.count == 1 && submitted.to.first == event.agent;
    if (stamp.awaited == 0) return void(book_.submit(event.agent, submitted, {0, true}));
    if (vacant_.empty()) {
      vacant_.push_back(static_cast<std::uint32_t>(stamps_.size()));
      stamps_.emplace_back();
    }
    if (!book_.submit(event.agent, submitted, {vacant_.back(), false})) return;

    // An author knows its message before it gets its own copy, so that copy is exempt.
    if (submitted.to.includes_author())
      *book_.find({event.agent, submitted.life, submitted.number}, event.agent) = {0, true};

    stamp.clock = ClockSnapshot(own);
    stamps_[vacant_.back()] = std::move(stamp);
    vacant_.pop_back();
    submitted.to.each(event.agent, [&](AgentId to) {
      if (to != event.agent && judges(to)) awaited_author(to, entry)->copies++;
    });
  }

  /// Adds the author if it is not listed.
  std::vector<AwaitedAuthor>::iterator awaited_author(AgentId receiver, std::uint32_t entry) {
    std::vector<AwaitedAuthor>& authors = awaited_[index(receiver)];
    const auto found = std::ranges::lower_bound(authors, entry, {}, &AwaitedAuthor::entry);
    return found != authors.end() && found->entry == entry ? found : authors.insert(found, {entry});
  }

  void join_clocks(const Event& receipt, const ClockSnapshot& theirs) {
    VectorClock& own = knows_[index(receipt.agent)];
    for (AwaitedAuthor& author : awaited_[index(receipt.agent)])
      if (theirs.at(author.entry) > own.at(author.entry)) author.raised_by = {receipt.time, receipt.number};
    own.join(theirs);
  }

  /// A receipt is a case if its message depends on one that the receiver has had.
  void count_case(AgentId receiver, const Stamp& stamp) {
    std::vector<ClockEntry>& earlier = independent_[index(receiver)];
    const auto precedes = [&](const ClockEntry& other) { return other.number <= stamp.clock.at(other.entry); };
    if (std::ranges::any_of(earlier, precedes)) return void(compared_++);
    earlier.push_back({stamp.entry, stamp.clock.at(stamp.entry)});
  }

  void on_received(const Event& event, const MessageName& message) {
    Copy* copy = book_.find(message, event.agent);
    if (!copy || copy->received || !judges(message.author)) return;
    const std::uint32_t position = std::exchange(*copy, {0, true}).stamp;
    received_++;
    Stamp& stamp = stamps_[position];
    const auto author = awaited_author(event.agent, stamp.entry);
    if (knows_[index(event.agent)].at(stamp.entry) >= message.number) {
      Subject both = about(event, message);
      const Delivery& dependent = author->raised_by;
      both.events.insert(both.events.begin(), place_of(dependent.at, event.agent, dependent.event));
      fail(fmt::format("{} was handed {} at {:.6f} s, after a message that depends on it", roster().name(event.agent),
                       text(message), seconds(event.time)),
           std::move(both));
      compared_++;
    } else {
      count_case(event.agent, stamp);
    }
    if (author->copies-- <= 1) awaited_[index(event.agent)].erase(author);
    join_clocks(event, stamp.clock);
    if (--stamp.awaited > 0) return;
    stamp.clock = ClockSnapshot();
    vacant_.push_back(position);
  }

  const ConversationScope scope_;
  Incarnations incarnations_;
  std::map<std::pair<AgentId, std::uint64_t>, std::uint32_t> entries_;  ///< by author and life
  std::vector<VectorClock> knows_;                   ///< by agent: the messages that happened before its next one
  std::vector<std::vector<AwaitedAuthor>> awaited_;  ///< by receiver, in ascending order of the entries
  /// By receiver: the messages that depended on none of its earlier ones.
  std::vector<std::vector<ClockEntry>> independent_;
  std::vector<Stamp> stamps_;
  std::vector<std::uint32_t> vacant_;  ///< positions in stamps_
  CopyBook<Copy> book_;
  std::uint64_t received_ = 0;
  std::uint64_t compared_ = 0;
};

const bool registered = CheckerCatalog::add<CausalOrder>(
    {.name = "causal_order",
     .family = "delivery",
     .summary = "no message is delivered after one that causally depends on it",
     .about = "A case is the delivery of a message that depends on another one to the same receiver. "
              "Dependencies are transitive. The checker keeps up to 20 bytes for each pair of agents, and therefore "
              "accepts at most 10,000 agents.",
     .traits = {.checker = {.property = PropertyKind::safety}, .idle_when_silent = true}});

}  // namespace
}  // namespace conclave
