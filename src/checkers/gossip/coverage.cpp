// Coverage: each message of a truthful origin reaches a share of its live truthful receivers within a bound.
//
// A receiver that was down within the bound is excused. So are receivers that faults have cut off. To find them, the
// receivers that missed the message are split into the connected components of the overlay. A component is excused if
//
//   - a partition or a link outage dropped a message from or to one of its members within the bound, or
//   - none of its live truthful neighbours has the message, and a truthful neighbour was down.
//
// Random loss, Byzantine neighbours and a disconnected overlay excuse nobody: tolerating them is the purpose of gossip.

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "checkers/violation.hpp"
#include "core/component.hpp"
#include "core/units.hpp"
#include "words/gossip/coverage_ledger.hpp"

namespace conclave {
namespace {

constexpr std::size_t kMissedNamed = 3;

class CoverageChecker final : public Checker {
 public:
  struct Options {
    Duration within = std::chrono::seconds(10);
    Probability share = Probability::of(1);
    bool catch_up = false;
    static const ParamTable& params() {
      static const auto table =
          Params<Options>()
              .add("within", &Options::within, "time in which a message must arrive, from its publication",
                   {.least = Duration(1)})
              .add("share", &Options::share, "share of the live truthful receivers that each message must reach")
              .add("catch_up", &Options::catch_up,
                   "also check messages published before `heal_at`; their bound starts at `heal_at`");
      return table;
    }
  };

  CoverageChecker(const Options& options, const RunFacts& facts)
      : options_(options), roster_(facts.roster), heal_at_(facts.heal_at), ledger_(facts.roster) {}

  EventKinds interests() const override { return CoverageLedger::kInterests | EventKinds{EventKind::dropped}; }

  void observe(const Event& event) override {
    if (event.kind != EventKind::dropped) return ledger_.observe(event);
    const auto reason = static_cast<DropReason>(event.amount);
    if (reason == DropReason::loss) lost_at_[event.agent].push_back(event.time);
    if (reason != DropReason::partition && reason != DropReason::link_off) return;
    cut_at_[event.agent].push_back(event.time);
    cut_at_[event.peer].push_back(event.time);
  }

  Verdict conclude(const RunEnd& end) override {
    for (const Entry* entry : ledger_.truthful_publications()) judge(*entry, end);
    if (violation_) {
      Verdict verdict = violation_.verdict(judged_);
      verdict.detail = fmt::format("{} of {} messages: {}", failed_, judged_, verdict.detail);
      return verdict;
    }
    std::string detail =
        judged_ == 0 ? "no message could be judged"
                     : fmt::format("{} messages reached {} live truthful peers within {}", judged_,
                                   options_.share == Probability::of(1) ? "all" : text(options_.share) + " of the",
                                   rounded(options_.within));
    if (down_ > 0) detail += fmt::format("; {} receipts excused because the peer was down", down_);
    if (cut_off_ > 0) detail += fmt::format("; {} receipts excused because faults cut the peer off", cut_off_);
    if (before_healing_ > 0) detail += fmt::format("; {} messages were published before `heal_at`", before_healing_);
    if (too_late_ > 0) detail += fmt::format("; {} messages were published too late to judge", too_late_);
    if (lost_with_origin_ > 0) detail += fmt::format("; {} messages were lost with their origin", lost_with_origin_);
    return {judged_ > 0, std::move(detail), judged_};
  }

 private:
  using Entry = CoverageLedger::Publications::value_type;
  using TimesByAgent = std::map<AgentId, std::vector<Time>>;

  /// A connected set of receivers that missed a message, and its neighbours in the overlay.
  struct Component {
    std::vector<AgentId> members;
    std::set<AgentId> informed;  ///< truthful and up
    std::set<AgentId> down;
    std::set<AgentId> byzantine;
  };

  void judge(const Entry& entry, const RunEnd& end) {
    const Time published = entry.second.published->time;
    if (published < heal_at_ && !options_.catch_up) return void(before_healing_++);
    const Time start = std::max(published, heal_at_), due = start + options_.within;
    const TimeWindow bound{start, due + Duration(1)};
    if (ledger_.lost_with_origin(entry, {published, bound.until})) return void(lost_with_origin_++);
    const CoverageLedger::Coverage coverage = ledger_.coverage(entry, bound, due);
    std::vector<Component> missed = components(coverage.missed, bound);
    std::erase_if(missed, [&](const Component& component) { return is_cut_off(component, bound); });
    std::size_t live = coverage.reached.size();
    for (const Component& component : missed) live += component.members.size();

    const bool holds = coverage.reached.size() >= required(live);
    if (!holds && due > end.at) return void(too_late_++);
    down_ += coverage.down;
    cut_off_ += coverage.live() - live;
    judged_ += live > 0;
    if (holds) return;
    failed_++;
    if (!violation_) report(entry, bound, coverage.reached.size(), live, missed);
  }

  /// A Probability is rounded to 2^-32, which must not make 90% of 100 receivers 91.
  std::size_t required(std::size_t live) const {
    const double exact = (options_.share.value() - 0x1p-32) * static_cast<double>(live);
    return exact <= 0 ? 0 : static_cast<std::size_t>(exact) + 1;
  }

  /// Without an overlay, all receivers are connected.
  std::vector<Component> components(const std::vector<AgentId>& missed, TimeWindow bound) const {
    if (missed.empty()) return {};
    const Overlay* overlay = overlay_of(roster_, missed.front());
    if (!overlay) return {Component{missed, {}, {}, {}}};
    std::vector<Component> found;
    std::set<AgentId> visited;
    for (const AgentId first : missed) {
      if (!visited.insert(first).second) continue;
      Component& component = found.emplace_back();
      component.members.push_back(first);
      for (std::size_t next = 0; next < component.members.size(); next++) {
        for (const AgentId neighbour : overlay->neighbours(component.members[next])) {
          if (std::ranges::binary_search(missed, neighbour)) {
            if (visited.insert(neighbour).second) component.members.push_back(neighbour);
          } else if (!roster_.truthful(neighbour)) {
            component.byzantine.insert(neighbour);
          } else {
            (ledger_.timeline().was_down(neighbour, bound) ? component.down : component.informed).insert(neighbour);
          }
        }
      }
    }
    return found;
  }

  static std::size_t count_within(const TimesByAgent& times, AgentId id, TimeWindow window) {
    const auto found = times.find(id);
    if (found == times.end()) return 0;
    const std::vector<Time>& all = found->second;
    return static_cast<std::size_t>(std::ranges::lower_bound(all, window.until) -
                                    std::ranges::lower_bound(all, window.from));
  }

  bool is_cut_off(const Component& component, TimeWindow bound) const {
    return (component.informed.empty() && !component.down.empty()) ||
           std::ranges::any_of(component.members, [&](AgentId id) { return count_within(cut_at_, id, bound) > 0; });
  }

  std::string names(const std::vector<AgentId>& agents) const {
    std::vector<std::string> named;
    for (std::size_t i = 0; i < std::min(agents.size(), kMissedNamed); i++) named.push_back(roster_.name(agents[i]));
    const std::size_t others = agents.size() - named.size();
    return fmt::format("{}{}", fmt::join(named, ", "), others > 0 ? fmt::format(" and {} more", others) : "");
  }

  /// Why the first member of the component did not have the message in time.
  std::string reason(const Entry& entry, TimeWindow bound, const Component& component) const {
    const AgentId id = component.members.front();
    const std::vector<CoverageLedger::Receipt>& receipts = entry.second.receipts;
    if (const auto late = std::ranges::find(receipts, id, &CoverageLedger::Receipt::agent); late != receipts.end())
      return fmt::format("received it only after {}, at hop {}", rounded(late->time - entry.second.published->time),
                         late->hops);
    const std::size_t lost = count_within(lost_at_, id, bound);
    const std::string loss = lost > 0 ? fmt::format("; loss dropped {} messages to it", lost) : "";
    if (!overlay_of(roster_, id)) return "never received it" + loss;
    const auto listed = [&](const std::set<AgentId>& agents) { return names({agents.begin(), agents.end()}); };
    if (!component.informed.empty())
      return fmt::format("never received it, although {} had it and {}{}", listed(component.informed),
                         component.members.size() == 1 ? "could have sent it directly" : "a path leads from there",
                         loss);
    if (component.byzantine.empty()) return "has no path to the origin in the overlay";
    return fmt::format("is reachable only through Byzantine peers: {}", listed(component.byzantine));
  }

  void report(const Entry& entry, TimeWindow bound, std::size_t reached, std::size_t live,
              const std::vector<Component>& missed) {
    std::vector<AgentId> all;
    for (const Component& component : missed) all.insert(all.end(), component.members.begin(), component.members.end());
    std::ranges::sort(all);
    const EventPlace& published = *entry.second.published;
    violation_.note(
        fmt::format("the message that {} published at {:.6f} s reached {} of {} live truthful peers within "
                    "{}, and needed {}. It missed {}. {} {}",
                    roster_.name(published.agent), seconds(published.time), reached, live, rounded(options_.within),
                    required(live), names(all), roster_.name(all.front()), reason(entry, bound, missed.front())),
        {{all.front(), published.agent}, {{"reached", reached}, {"live", live}}, {published}});
  }

  const Options options_;
  const Roster& roster_;
  const Time heal_at_;
  CoverageLedger ledger_;
  TimesByAgent cut_at_;   ///< drops by partitions and link outages, at both ends
  TimesByAgent lost_at_;  ///< drops by loss, at the receiver
  std::uint64_t judged_ = 0;
  std::uint64_t failed_ = 0;
  std::uint64_t before_healing_ = 0;
  std::uint64_t too_late_ = 0;
  std::uint64_t lost_with_origin_ = 0;
  std::uint64_t down_ = 0;     ///< receipts
  std::uint64_t cut_off_ = 0;  ///< receipts
  Violation violation_;
};

const bool registered = CheckerCatalog::add<CoverageChecker>(
    {.name = "coverage",
     .family = "gossip",
     .summary = "each gossip message reaches a share of the live truthful peers within a bound",
     .about =
         "Checks every message that a truthful agent publishes through a dissemination layer. Peers that were down "
         "within the bound are excused, and so are peers that a partition or crashed neighbours cut off. Random "
         "loss, Byzantine neighbours and a disconnected overlay excuse nobody. A failure names the peers that were "
         "missed, and the reason for the first.",
     .example = "checks: [{ coverage: { within: 2s, share: 99% } }]"});

}  // namespace
}  // namespace conclave
