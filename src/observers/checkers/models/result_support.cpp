// Result support: an accepted result has the votes or the reviews that its rule requires. It need not be right.
//
//   - Each vote in a tally is one that its voter has cast, unless that voter is Byzantine.
//   - The tally's result is the one that the requester's rule gives for these votes, and no poll ends early while the
//     absent votes could change that.
//   - All honest replicas that count a poll reach the same result, and the requester accepts no other.
//   - Each answer in a result that needs a review was accepted by a model. A Byzantine agent can fake a verdict, so
//     this is checked only if no agent that can take part in a review may forge messages.

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <utility>
#include <vector>

#include "checkers/violation.hpp"
#include "core/component.hpp"
#include "core/dispatch_to.hpp"
#include "core/text/wording.hpp"
#include "observers/checkers/consensus/safety_scope.hpp"
#include "words/models/vote_rule.hpp"
#include "words/models/votes.hpp"

namespace conclave {
namespace {

/// The answer that the rule selects from these votes; kNoAnswer if there is none.
Answer winner_of(const std::vector<Answer>& votes, const VoteOptions& options) {
  std::map<Answer, std::size_t> counts;
  for (const Answer vote : votes)
    if (vote != kNoAnswer) counts[vote]++;

  Answer best = kNoAnswer;
  std::size_t most = 0;
  bool tied = false;
  for (const Answer vote : votes) {
    if (vote == kNoAnswer || vote == best || counts[vote] < most) continue;
    tied = counts[vote] == most;
    if (!tied) {
      best = vote;
      most = counts[vote];
    }
  }

  if (most < options.min_votes || (options.rule == WinningRule::majority && 2 * most <= votes.size())) return kNoAnswer;
  return tied && options.ties == VoteTies::undecided ? kNoAnswer : best;
}

/// True if the result would differ with all absent votes for the strongest answer that has not won.
bool could_change(const PollClosed& closed, const VoteOptions& options) {
  std::map<Answer, std::size_t> counts{{~Answer{0}, 0}};
  for (const Answer vote : closed.votes)
    if (vote != kNoAnswer && vote != closed.answer) counts[vote]++;
  const Answer rival = std::ranges::max_element(counts, {}, [](const auto& entry) { return entry.second; })->first;

  std::vector<Answer> completed = closed.votes;
  std::uint32_t absent = closed.absent;
  for (auto vote = completed.rbegin(); vote != completed.rend() && absent > 0; ++vote) {
    if (*vote != kNoAnswer) continue;
    *vote = rival;
    absent--;
  }
  return winner_of(completed, options) != closed.answer;
}

bool may_review(const Group& group) {
  const ComponentInfo* protocol = find_component(ProtocolKind::kName, group.protocol);
  const std::string_view family = protocol ? protocol->family : "any";
  return family == "any" || family == "models" || family == "hierarchy" || family == "auction";
}

class ResultSupport final : public Checker {
 public:
  ResultSupport(const NoOptions&, const RunFacts& facts) : roster_(facts.roster), estimate_(facts.estimate) {
    for (const AgentId id : AgentRange{agent(0), roster_.size()})
      if (SafetyScope::may_forge(roster_, id) && may_review(roster_.group_of(id)))
        all_honest_until_ = std::min(all_honest_until_, roster_.byzantine_since(id));
  }

  bool reads_record(const RecordType& kind) const override {
    return is_kind_among<VoteCast, PollClosed, ReviewGiven, ResultAccepted>(kind);
  }

  void observe(const Event& event) override {
    if (violation_ || (!roster_.truthful(event.agent) && !event.record->as<ReviewGiven>())) return;
    dispatch_to(
        *event.record,
        [&](const VoteCast& vote) {
          polls_[{vote.requester, vote.task}].cast.insert({vote.sample, vote.answer});
        },
        [&](const PollClosed& closed) { on_closed(event, closed); },
        [&](const ReviewGiven& review) {
          if (review.accepted) approved_.insert({review.task, review.answer});
        },
        [&](const ResultAccepted& result) { on_accepted(event, result); });
  }

  Verdict conclude(const RunEnd&) override {
    const std::uint64_t judged = tallies_ + reviewed_;
    if (violation_) return violation_.verdict(judged);
    if (judged == 0) return {true, "no poll has ended, and no reviewed result was checked", 0};
    return with_cases({true,
                       fmt::format("{} rule; {} votes, and {} their reviews",
                                   counted(tallies_, "tally follows its", "tallies follow their"),
                                   counted(voted_, "result has its", "results have their"), reviewed_),
                       judged},
                      {.held = judged, .excused = unchecked_});
  }

  Advisories advisories() const override {
    if (unchecked_ == 0) return {};
    return {.notes = {{"unjudged_cases",
                       fmt::format("the reviews of {} not checked, because a Byzantine agent can fake them",
                                   counted(unchecked_, "result was", "results were")),
                       {{"cases", unchecked_}}}}};
  }

 private:
  struct Poll {
    std::set<std::pair<std::uint32_t, Answer>> cast;  ///< The samples that were cast, each with its answer.
    std::optional<Answer> result;
    std::vector<Answer> votes;  ///< The votes of the first tally.
  };

  const std::optional<VoteRule>& rule_of(AgentId requester) {
    if (const auto known = rules_.find(requester); known != rules_.end()) return known->second;
    return rules_.emplace(requester, vote_rule_of(requester, roster_, estimate_)).first->second;
  }

  void on_closed(const Event& event, const PollClosed& closed) {
    const std::optional<VoteRule>& rule = rule_of(closed.requester);
    if (!rule || !roster_.truthful(closed.requester)) return;
    tallies_++;
    Poll& poll = polls_[{closed.requester, closed.task}];
    const std::string problem = poll.result ? disagreement(poll, closed) : miscount(poll, closed, *rule);
    if (!problem.empty())
      violation_.note(roster_, event,
                      fmt::format("closed poll {} of {} {}", closed.poll, roster_.name(closed.requester), problem),
                      {{}, {{"poll", closed.poll}}, {}});
    poll = {{}, closed.answer, closed.votes};
  }

  static std::string disagreement(const Poll& poll, const PollClosed& closed) {
    const bool same = poll.result == closed.answer && poll.votes == closed.votes;
    return same ? "" : "with other votes or another result than an honest replica before it";
  }

  std::string miscount(const Poll& poll, const PollClosed& closed, const VoteRule& rule) const {
    if (closed.votes.size() != rule.samples()) return "with the wrong number of samples";
    for (std::uint32_t sample = 0; sample < rule.samples(); sample++) {
      const AgentId voter = rule.voter(closed.poll, sample);
      const Answer vote = closed.votes[sample];
      if (vote != kNoAnswer && roster_.truthful(voter) && !poll.cast.contains({sample, vote}))
        return fmt::format("with a vote that {} has not cast", roster_.name(voter));
    }

    if (winner_of(closed.votes, rule.options()) != closed.answer) {
      if (closed.answer == kNoAnswer) return "without a result, although an answer has won";
      return fmt::format("with an answer that has {} of {} and has not won",
                         std::ranges::count(closed.votes, closed.answer), counted(rule.samples(), "vote"));
    }
    if (closed.absent > 0 && !closed.at_deadline && could_change(closed, rule.options()))
      return fmt::format("while {} absent votes could change its result", closed.absent);
    return {};
  }

  void on_accepted(const Event& event, const ResultAccepted& result) {
    if (rule_of(event.agent)) {
      voted_++;
      if (polls_[{event.agent, result.task}].result != result.answer)
        violation_.note(roster_, event, "accepted an answer that is not the result of an honest tally");
    }

    if (!result.reviewed) return;
    const bool all_honest = event.time < all_honest_until_;
    std::uint64_t& results = all_honest ? reviewed_ : unchecked_;
    results++;
    const auto approved = [&](const TaskAnswer& part) { return part.answer == kNoAnswer || approved_.contains(part); };
    if (all_honest && !(approved({result.task, result.answer}) && std::ranges::all_of(result.parts, approved)))
      violation_.note(roster_, event, "accepted a result with an answer that no review has accepted");
  }

  const Roster& roster_;
  const NetworkEstimate& estimate_;
  Time all_honest_until_ = kNever;
  std::map<AgentId, std::optional<VoteRule>> rules_;
  std::map<std::pair<AgentId, TaskKey>, Poll> polls_;
  std::set<TaskAnswer> approved_;
  std::uint64_t tallies_ = 0;
  std::uint64_t voted_ = 0;
  std::uint64_t reviewed_ = 0;
  std::uint64_t unchecked_ = 0;
  Violation violation_;
};

const bool support_registered = CheckerCatalog::add<ResultSupport>(
    {.name = "result_support",
     .family = "models",
     .summary = "an accepted result has the votes or the reviews that its rule requires",
     .about = "It recounts every poll from the votes that were cast. It holds for a wrong result that has enough "
              "support; `result_accuracy` compares results with the truth. A case is a poll that has ended, or a "
              "reviewed result.",
     .traits = {.checker = {.property = PropertyKind::safety}, .idle_when_silent = true}});

}  // namespace
}  // namespace conclave
