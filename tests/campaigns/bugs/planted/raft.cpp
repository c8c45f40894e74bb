// Raft's elections and log replication (Ongaro and Ousterhout, 2014). A node keeps its own requests until it leads, and
// then appends them. An entry is its term and its leader. The option `bug` plants one defect.

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "core/catalog.hpp"
#include "words/consensus/events.hpp"

namespace conclave {

enum class RaftBug { none, figure_8, longest_log, stale_acknowledgement, counts_copies, restart_clears_vote };
template <>
struct Choices<RaftBug> {
  static constexpr std::pair<RaftBug, std::string_view> kNames[] = {
      {RaftBug::none, "none"},
      {RaftBug::figure_8, "figure_8"},
      {RaftBug::longest_log, "longest_log"},
      {RaftBug::stale_acknowledgement, "stale_acknowledgement"},
      {RaftBug::counts_copies, "counts_copies"},
      {RaftBug::restart_clears_vote, "restart_clears_vote"}};
};

namespace {

struct LogCandidacy : RecordOf<LogCandidacy> {
  static constexpr std::string_view kName = "planted_request_vote";
  std::uint64_t term = 0;
  std::uint64_t last_term = 0;
  std::uint64_t length = 0;
  static void fields(auto& self, auto& field) {
    field("term", self.term);
    field("last_term", self.last_term);
    field("length", self.length);
  }
  Meaning meaning() const { return {MessageRole::view_change, "election", term}; }
};
struct LogGrant : RecordOf<LogGrant> {
  static constexpr std::string_view kName = "planted_grant";
  std::uint64_t term = 0;
  static void fields(auto& self, auto& field) { field("term", self.term); }
  Meaning meaning() const { return {MessageRole::vote, "election", term}; }
};
struct LogAppend : RecordOf<LogAppend> {
  static constexpr std::string_view kName = "planted_append";
  std::uint64_t term = 0;
  std::uint64_t previous = 0;
  std::vector<std::uint64_t> entries;  ///< from `previous` on
  std::uint64_t commit = 0;
  static void fields(auto& self, auto& field) {
    field("term", self.term);
    field("previous", self.previous);
    field("entries", self.entries);
    field("commit", self.commit);
  }
  Meaning meaning() const { return {MessageRole::proposal, "append", term}; }
};
struct LogAppended : RecordOf<LogAppended> {
  static constexpr std::string_view kName = "planted_appended";
  std::uint64_t term = 0;
  bool success = false;
  std::uint64_t position = 0;
  static void fields(auto& self, auto& field) {
    field("term", self.term);
    field("success", self.success);
    field("position", self.position);
  }
  Meaning meaning() const { return {MessageRole::acknowledgement, "append", term}; }
};

class PlantedRaft final : public Protocol {
 public:
  struct Options {
    RaftBug bug = RaftBug::none;
    Duration timeout = std::chrono::milliseconds(150);
    static const ParamTable& params() {
      static const auto table =
          Params<Options>()
              .add("bug", &Options::bug, "the planted defect")
              .add("timeout", &Options::timeout, "the shortest election timeout", {.least = Duration(2)});
      return table;
    }
  };
  PlantedRaft(const Options& options, const Deployment&) : options_(options) {}

  void step(const View& view, const Input& input, Outbox& out) override {
    match(
        input, [&](const Start&) { follow(view, out); },
        [&](const Restarted&) {
          if (options_.bug == RaftBug::restart_clears_vote) vote_ = kNobody;
          follow(view, out);
        },
        [&](const Request&) {
          requests_++;
          if (leads()) lead(view, out);
        },
        [&](const TimerFired&) { leads() ? lead(view, out) : campaign(view, out); },
        [&](const Message& message) {
          dispatch<LogCandidacy, LogGrant, LogAppend, LogAppended>(*message.body, [&](const auto& body) {
            if (body.term > term_) adopt(view, body.term, out);
            hear(view, message.from, body, out);
          });
        });
  }

 private:
  /// An entry is its term times this, plus the rank of its leader.
  static constexpr std::uint64_t kRanks = 64;

  struct Progress {
    std::uint64_t next = 1;
    std::uint64_t match = 0;
  };

  bool leads() const { return !followers_.empty(); }
  std::uint64_t last() const { return log_.size() - 1; }
  Digest digest_at(std::uint64_t position) const {
    return Digest::of(std::to_string(position) + ' ' + std::to_string(log_[position]));
  }

  void follow(const View& view, Outbox& out) {
    followers_.clear();
    grants_.clear();
    out.set_timer({}, options_.timeout + options_.timeout * static_cast<std::int64_t>(view.random.below(1000)) / 1000);
  }

  void adopt(const View& view, std::uint64_t term, Outbox& out) {
    term_ = term;
    vote_ = kNobody;
    follow(view, out);
  }

  void campaign(const View& view, Outbox& out) {
    adopt(view, term_ + 1, out);
    vote_ = view.self;
    grants_ = {view.self};
    out.broadcast(view.peers, share(LogCandidacy{.term = term_, .last_term = log_.back() / kRanks, .length = last()}));
  }

  void lead(const View& view, Outbox& out) {
    for (; requests_ > 0; requests_--) {
      log_.push_back(term_ * kRanks + view.peers.rank(view.self));
      out.emit(Proposed{.view = term_, .sequence = last(), .digest = digest_at(last())});
    }
    for (const auto& [follower, progress] : followers_) replicate(follower, progress.next, out);
    out.set_timer({}, options_.timeout / 2);
  }

  void replicate(AgentId follower, std::uint64_t next, Outbox& out) const {
    const auto first = log_.begin() + static_cast<std::ptrdiff_t>(next - 1);
    out.send(follower,
             share(LogAppend{.term = term_, .previous = next - 1, .entries = {first, log_.end()}, .commit = commit_}));
  }

  void hear(const View&, AgentId from, const LogCandidacy& candidacy, Outbox& out) {
    const bool current = options_.bug == RaftBug::longest_log ? candidacy.length >= last()
                                                              : std::pair(candidacy.last_term, candidacy.length) >=
                                                                    std::pair(log_.back() / kRanks, last());
    if (candidacy.term < term_ || !current || (vote_ != kNobody && vote_ != from)) return;
    vote_ = from;
    out.send(from, share(LogGrant{.term = term_}));
  }

  void hear(const View& view, AgentId from, const LogGrant& grant, Outbox& out) {
    if (grants_.empty() || grant.term < term_) return;
    if (!grants_.contains(from) || options_.bug == RaftBug::counts_copies) grants_.insert(from);
    if (2 * grants_.size() <= view.peers.count) return;
    grants_.clear();
    for (const AgentId peer : view.peers)
      if (peer != view.self) followers_[peer].next = log_.size();
    lead(view, out);
  }

  void hear(const View& view, AgentId from, const LogAppend& append, Outbox& out) {
    if (append.term == term_) follow(view, out);
    if (append.term < term_ || append.previous > last() || log_[append.previous] != append.entries.front())
      return out.send(from, share(LogAppended{.term = term_, .position = append.previous}));
    const std::uint64_t end = append.previous + append.entries.size() - 1;
    for (std::uint64_t position = append.previous + 1; position <= end; position++) {
      const std::uint64_t entry = append.entries[position - append.previous];
      if (position <= last() && log_[position] == entry) continue;
      log_.resize(position);
      log_.push_back(entry);
      out.emit(Voted{.phase = "append", .view = term_, .sequence = position, .digest = digest_at(position)});
    }
    decide(std::min(append.commit, end), out);
    out.send(from, share(LogAppended{.term = term_, .success = true, .position = end}));
  }

  void hear(const View&, AgentId from, const LogAppended& reply, Outbox& out) {
    if (!leads() || (reply.term < term_ && options_.bug != RaftBug::stale_acknowledgement)) return;
    Progress& progress = followers_.at(from);
    if (!reply.success) {
      const std::uint64_t next = std::max(progress.match + 1, std::min(progress.next, reply.position));
      if (std::exchange(progress.next, next) != next) replicate(from, next, out);
      return;
    }
    progress.match = std::max(progress.match, std::min(reply.position, last()));
    progress.next = progress.match + 1;
    std::vector<std::uint64_t> matches;
    for (const auto& [follower, each] : followers_) matches.push_back(each.match);
    std::ranges::sort(matches);
    const std::uint64_t held = matches[matches.size() / 2];
    if (log_[held] / kRanks == term_ || options_.bug == RaftBug::figure_8) decide(held, out);
  }

  void decide(std::uint64_t position, Outbox& out) {
    for (; commit_ < position; commit_++)
      out.emit(Decided{.view = term_, .sequence = commit_ + 1, .digest = digest_at(commit_ + 1)});
  }

  const Options options_;
  std::uint64_t term_ = 0;
  AgentId vote_ = kNobody;
  std::vector<std::uint64_t> log_{0};
  std::uint64_t commit_ = 0;
  std::uint64_t requests_ = 0;             ///< that are not in the log yet
  std::multiset<AgentId> grants_;          ///< empty unless it is a candidate
  std::map<AgentId, Progress> followers_;  ///< empty unless it leads
};

const bool registered = ProtocolCatalog::add<PlantedRaft>(
    {.name = "planted_raft",
     .family = "consensus",
     .summary = "Raft with a planted bug",
     .traits = {.replica = {.quorum = QuorumRule::majority}, .idle_when_silent = true}});

}  // namespace
}  // namespace conclave
