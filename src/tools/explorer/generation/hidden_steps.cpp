#include "tools/explorer/generation/hidden_steps.hpp"

#include <algorithm>
#include <functional>
#include <utility>
#include <vector>

#include "tools/explorer/generation/sampler.hpp"
#include "tools/explorer/generation/timed_faults.hpp"

namespace conclave {

namespace {

// The chances of `hidden_step`.
constexpr Chance kReconnects = 70, kWithholdsCause = 35, kForgetfulTwin = 60, kOthersLosePower = 60,
                 kOthersRestart = 25, kHidesFirstFinal = 40, kHidesDecision = 35, kHidesFinalStep = 35,
                 kCutBothWays = 50, kCutEnds = 25, kReturnsWhileBusy = 45, kCauseReturns = 50, kTellsLaterViews = 40,
                 kMissesPhase = 65, kAllOthersRestart = 75, kRestartsSoon = 60, kStallsFirst = 30,
                 kWholeGroupFails = 50, kStallsFromStart = 50;

/// If an agent decides nothing, one of its next this many steps is hidden.
constexpr std::size_t kHiddenStepsMax = 12;
/// An agent that returns sooner has missed little.
constexpr std::int64_t kBehindHops = 20;

class StepHiding : Sampler {
 public:
  explicit StepHiding(const GeneratorInput& input)
      : Sampler(input.random),
        schedule_(input.parent),
        execution_(input.execution),
        adversary_(input.adversary),
        group_(set_of(input.adversary.group.agents)),
        hop_(positive_hop(input.hop)),
        timed_(input) {}

  std::optional<Schedule> draw() {
    const NotableStep* step = draw_step();
    if (!step) return std::nullopt;
    step_ = *step;
    others_ = group_ & ~only(step_.agent);
    if (others_ == 0) return std::nullopt;

    if (chance(kReconnects)) reconnect();
    cut_off();
    if (chance(kWithholdsCause)) withhold_cause();
    if (adversary_.byzantine > 0 && byzantine_agents(schedule_) == 0 && chance(kForgetfulTwin)) add_forgetful_twin();
    if (chance(adversary_.with_disk != 0 ? kOthersLosePower : kOthersRestart)) restart_others();
    return std::move(schedule_);
  }

 private:
  using Act = Deviation::Act;

  /// Chooses one of an agent's steps up to its next decision. The agent is often the first to certify or decide
  /// anything.
  const NotableStep* draw_step() {
    Time from = kStartOfRun;
    for (const Deviation& deviation : schedule_) from = std::max(from, deviation.at + hop_);
    std::vector<const NotableStep*> steps;
    for (const NotableStep& step : execution_.states.steps)
      if (step.at >= from && step.at < adversary_.heal_at && (group_ & only(step.agent)) != 0) steps.push_back(&step);
    if (steps.empty()) return nullptr;

    const auto is_final = [](const NotableStep* step) { return step->finality != Finality::none; };
    const auto first_final = std::ranges::find_if(steps, is_final);
    const AgentId chosen = (first_final != steps.end() && chance(kHidesFirstFinal) ? *first_final : any(steps))->agent;
    std::erase_if(steps, [chosen](const NotableStep* step) { return step->agent != chosen; });

    const auto decision = std::ranges::find(steps, Finality::decision, &NotableStep::finality);
    if (decision != steps.end() && chance(kHidesDecision)) return *decision;
    steps.resize(decision != steps.end() ? decision - steps.begin() + 1 : std::min(steps.size(), kHiddenStepsMax));
    if (std::ranges::any_of(steps, is_final) && chance(kHidesFinalStep)) std::erase_if(steps, std::not_fn(is_final));
    return any(steps);
  }

  /// Reconnects the agents that were cut off, which return with what they know. Losses of one kind of message continue.
  void reconnect() {
    for (Deviation& deviation : schedule_)
      if (deviation.of_link() && !deviation.kind) deviation.until = std::min(deviation.until, step_.at);
  }

  /// From the step on, the agent's messages are lost. In half of the cases, the messages to it are lost too.
  void cut_off() {
    Deviation fault{.act = Act::lose, .agent = step_.agent, .others = others_, .at = step_.at};
    if (chance(kCutBothWays)) fault.act = Act::part;
    if (chance(kCutEnds)) fault.until = step_.at + timed_.draw_wait(step_.at);
    // An agent notices that it is behind only if it returns while the others still have work.
    if (const Time busy = any(execution_.moments); busy > step_.at + kBehindHops * hop_ && chance(kReturnsWhileBusy))
      fault.until = busy;
    schedule_.push_back(fault);
  }

  /// The latest kind of message that can have caused the step reaches no other agent, which would take the same step.
  void withhold_cause() {
    const InjectionPoint* cause = latest_message();
    if (!cause) return;
    schedule_.push_back({.act = Act::lose,
                         .others = others_,
                         .kind = cause->kind,
                         .view = cause->view,
                         .at = cause->first - std::min(hop_ / 2, cause->first - kStartOfRun),
                         .until = cause->view.any() || chance(kCauseReturns) ? step_.at : kNever});
  }

  /// The other agents hear the twin of a Byzantine agent, which has missed something that led to the step.
  void add_forgetful_twin() {
    const AgentId byzantine = any(adversary_.candidates);
    const AgentSet told = others_ & ~only(byzantine);
    if (byzantine == step_.agent || told == 0) return;

    const InjectionPoint* cause = latest_message();
    const NumberFilter view = cause ? cause->view : NumberFilter{};
    Deviation tell{.act = Act::tell, .agent = byzantine, .others = told};
    if (!view.any() && chance(kTellsLaterViews)) {
      tell.view.number = view.number + 1;
      tell.further_views = Deviation::kAllFurther;
    }
    schedule_.push_back(tell);

    std::vector<const RecordType*> phases;
    for (const InjectionPoint& point : execution_.injection_points)
      if (point.first <= step_.at && point.view == view && !point.of_layer &&
          std::ranges::find(phases, point.kind) == phases.end())
        phases.push_back(point.kind);
    Deviation miss{.act = Act::miss, .agent = byzantine, .others = only(step_.agent)};
    if (!phases.empty() && chance(kMissesPhase))
      miss = {
          .act = Act::miss, .agent = byzantine, .others = group_ & ~only(byzantine), .kind = any(phases), .view = view};
    schedule_.push_back(miss);
  }

  /// Restarts the other agents, or fails their power if they have disks. If the disks have stalled, that loses every
  /// write since the stall began.
  void restart_others() {
    const AgentSet agents = (chance(kAllOthersRestart) ? others_ : some(group_)) & ~byzantine_agents(schedule_);
    const Time at = step_.at + (chance(kRestartsSoon) ? hop_ * static_cast<std::int64_t>(1 + random_.below(8))
                                                      : timed_.draw_wait(step_.at) / 2);

    if ((agents & adversary_.with_disk) == 0) {
      for (const AgentId id : adversary_.group.agents)
        if ((agents & only(id)) != 0) schedule_.push_back({.act = Act::restart, .agent = id, .at = at, .by = hop_});
      return;
    }

    const bool stalled = chance(kStallsFirst);
    const AgentSet failing = stalled && chance(kWholeGroupFails) ? group_ : agents;
    schedule_.push_back({.act = Act::power_failure, .others = failing, .nth = {0}, .at = at, .by = hop_});
    if (!stalled) return;
    const Time begin = chance(kStallsFromStart) ? kStartOfRun : std::min(any(execution_.states.steps).at, step_.at);
    schedule_.push_back({.act = Act::disk_stall, .others = failing, .at = begin, .by = at - begin + hop_ / 2});
  }

  /// Returns the latest message that another agent of the group sent early enough to have arrived by the step, or
  /// nullptr if there is none.
  const InjectionPoint* latest_message() const {
    const InjectionPoint* latest = nullptr;
    for (const InjectionPoint& point : execution_.injection_points)
      if (point.first + hop_ / 2 <= step_.at && (others_ & only(point.from)) != 0 && !point.of_layer) latest = &point;
    return latest;
  }

  Schedule schedule_;
  const Execution& execution_;
  const Adversary& adversary_;
  const AgentSet group_;
  const Duration hop_;
  TimedFaults timed_;
  NotableStep step_;
  AgentSet others_ = 0;  ///< the group without the step's agent
};

}  // namespace

std::optional<Schedule> with_hidden_step(const GeneratorInput& input) {
  return StepHiding(input).draw();
}

}  // namespace conclave
