// Reorganisations: no thrashing. A change that nothing forces must be expected to gain more than its hand-over costs,
// and comes no sooner than `calm` after the last such change. One member forces at most `most` changes
// within `per`: a member that makes its root change again and again must be found out before that. The departure and
// the return of a member count against that member, unless a Byzantine manager has reported it missing. All changes
// that concern no single member count together.

#include <fmt/format.h>

#include <deque>
#include <map>
#include <optional>

#include "checkers/violation.hpp"
#include "core/checker.hpp"
#include "core/component.hpp"
#include "core/text/wording.hpp"
#include "core/units.hpp"
#include "observe/fault_timeline.hpp"
#include "words/hierarchy/events.hpp"

namespace conclave {
namespace {

class Reorganisations final : public Checker {
 public:
  struct Options {
    Duration calm = std::chrono::seconds(5);
    std::uint32_t most = 20;
    Duration per = std::chrono::seconds(10);
    static const ParamTable& params() {
      static const auto table =
          Params<Options>()
              .add("calm", &Options::calm, "minimum time between two voluntary reorganisations")
              .add("most", &Options::most, "maximum number of reorganisations that one member causes within `per`",
                   {.least = 1})
              .add("per", &Options::per, "time window for `most`", {.least = std::chrono::nanoseconds(1)});
      return table;
    }
  };

  Reorganisations(const Options& options, const RunFacts& facts) : roster_(facts.roster), options_(options) {}

  bool reads_record(const RecordType& kind) const override {
    return FaultTimeline::reads_record(kind) || is_kind_among<ProfileDeclared, Reorganised, Suspected>(kind);
  }

  void observe(const Event& event) override {
    if (const auto* alarm = event.record->as<Suspected>())
      causes_[alarm->suspect] = roster_.truthful(event.agent) ? alarm->suspect : event.agent;
    if (!roster_.truthful(event.agent) || violation_) return;
    members_ = members_ || event.record->as<ProfileDeclared>();
    if (last_ && event.agent == last_root_ && loses_state_in(event, roster_, StateOwner::protocol)) last_.reset();
    const auto* change = event.record->as<Reorganised>();
    if (!change) return;
    all_++;
    count_change(event, change->about);
    if (change->forced) return;
    voluntary_++;
    if (change->gain <= change->price)
      fail(event, fmt::format("changes the organisation to gain {} at the price of {}", rounded(change->gain),
                              rounded(change->price)));
    if (last_ && event.time - *last_ < options_.calm)
      fail(event, fmt::format("changes the organisation of its own will {} after it did so before",
                              rounded(event.time - *last_)));
    last_ = event.time, last_root_ = event.agent;
  }

  Verdict conclude(const RunEnd&) override {
    if (violation_) return violation_.verdict(all_);
    if (all_ == 0 && members_) return {.detail = "no reorganisation", .judged = 0, .holds_without_cases = true};
    if (all_ == 0) return {false, "nothing has been changed, so nothing could be judged", 0};
    return {.detail = fmt::format("{}, {} voluntary", counted(all_, "reorganisation"), voluntary_), .judged = all_};
  }

 private:
  void count_change(const Event& event, AgentId about) {
    const AgentId cause = causes_.contains(about) ? causes_.at(about) : about;
    std::deque<Time>& recent = recent_[cause];
    recent.push_back(event.time);
    while (recent.front() + options_.per < event.time) recent.pop_front();
    if (recent.size() <= options_.most) return;

    const std::string because = cause == kNobody ? "" : fmt::format(" because of {}", roster_.name(cause));
    fail(event, fmt::format("changes the organisation {} within {}{}", counted(recent.size(), "time"),
                            rounded(options_.per), because));
  }

  void fail(const Event& event, const std::string& what) { violation_.note(roster_, event, what); }

  const Roster& roster_;
  const Options options_;
  /// The member that is to blame for the latest alarm about each suspect.
  std::map<AgentId, AgentId> causes_;
  /// The times of the changes within `per`, by the member that has caused them.
  std::map<AgentId, std::deque<Time>> recent_;
  std::optional<Time> last_;
  AgentId last_root_ = kNobody;
  bool members_ = false;  ///< the run has a hierarchy
  std::uint64_t all_ = 0;
  std::uint64_t voluntary_ = 0;
  Violation violation_;
};

const bool registered = CheckerCatalog::add<Reorganisations>(
    {.name = "reorganisations",
     .family = "hierarchy",
     .summary = "voluntary reorganisations are worth their cost, and their rate is bounded",
     .about = "A case is a reorganisation. The bound also holds without one.",
     .traits = {.checker = {.property = PropertyKind::safety},
                .idle_when_silent = true,
                .instance = {.examines_faults = true}}});

}  // namespace
}  // namespace conclave
