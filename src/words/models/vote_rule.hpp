// Who votes on a task, and when an answer wins. The requester's options say so; replicas that count its votes, and
// checkers, read them from there.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/estimate.hpp"
#include "core/params.hpp"
#include "core/roster.hpp"

namespace conclave {

inline constexpr std::string_view kVoteRequester = "vote_requester";
inline constexpr std::uint32_t kSamplesMax = 10'000;

enum class WinningRule : std::uint8_t { majority, plurality };
template <>
struct Choices<WinningRule> {
  static constexpr std::pair<WinningRule, std::string_view> kNames[] = {{WinningRule::majority, "majority"},
                                                                        {WinningRule::plurality, "plurality"}};
};

enum class VoteTies : std::uint8_t { undecided, first };
template <>
struct Choices<VoteTies> {
  static constexpr std::pair<VoteTies, std::string_view> kNames[] = {{VoteTies::undecided, "undecided"},
                                                                     {VoteTies::first, "first"}};
};

/// The name of a group, or a list of such names.
struct VoterGroups {
  std::vector<std::string> names;
};
template <>
struct ParamType<VoterGroups> {
  static std::string name() { return "name of a group, or list of names"; }
  static std::string schema();
  static std::optional<VoterGroups> read(const Value& value, Diagnostics& diagnostics);
  static Value write(const VoterGroups& groups);
};

/// The base of the requester's options.
struct VoteOptions {
  std::optional<VoterGroups> voters{};
  std::optional<std::uint32_t> samples{};
  WinningRule rule = WinningRule::majority;
  std::uint32_t min_votes = 1;
  VoteTies ties = VoteTies::undecided;
  bool early = false;
};

template <class Options>
Params<Options> vote_params() {
  return Params<Options>()
      .add("voters", &Options::voters,
           "groups of `model_voter` agents that answer each task; if not given, the requester calls the model itself")
      .add("samples", &Options::samples,
           "number of answers per task; by default one per voter. If there are more voters, they take turns",
           {.least = 1, .most = kSamplesMax})
      .add("rule", &Options::rule,
           "`majority`: an answer needs more than half of `samples`. `plurality`: it needs more votes than any other")
      .add("min_votes", &Options::min_votes, "an answer also needs at least this many votes", {.least = 1})
      .add("ties", &Options::ties,
           "if several answers have the most votes: `undecided`, or `first` for that of the lowest sample number")
      .only_if("rule is plurality")
      .add("early", &Options::early,
           "end the vote as soon as the remaining votes cannot change its result, and cancel their calls");
}

/// The rule of one requester. Its polls have the numbers of its workload's requests.
class VoteRule {
 public:
  /// Requires options that pass the requester's check.
  VoteRule(const VoteOptions& options, const Roster& roster, AgentId requester);

  std::uint32_t samples() const { return samples_; }
  /// The least number of votes with which an answer can win.
  std::uint32_t needed() const { return needed_; }
  const VoteOptions& options() const { return options_; }
  bool has_voters() const { return voters_ > 0; }
  /// The requester itself if it has no voters. Requires sample < samples().
  AgentId voter(std::uint64_t poll, std::uint32_t sample) const;
  /// Returns nothing if the agent is not one of the poll's voters. Requires has_voters().
  std::optional<std::uint32_t> sample_of(std::uint64_t poll, AgentId voter) const;

 private:
  /// The position, among all voters, of the one that gives sample 0.
  std::uint64_t first_voter(std::uint64_t poll) const { return (poll - 1 + rank_) % voters_ * samples_ % voters_; }

  VoteOptions options_;
  AgentId requester_;
  std::uint32_t rank_;
  std::vector<AgentRange> groups_;
  std::uint32_t voters_ = 0;
  std::uint32_t samples_ = 0;
  std::uint32_t needed_ = 0;
};

/// Returns nothing unless the agent exists and is a `vote_requester`. It parses the options, so keep the result.
std::optional<VoteRule> vote_rule_of(AgentId requester, const Roster& roster, const NetworkEstimate& estimate);

}  // namespace conclave
