#include "words/models/vote_rule.hpp"

#include <algorithm>

#include "core/assert.hpp"
#include "core/component.hpp"

namespace conclave {

std::string ParamType<VoterGroups>::schema() {
  return R"({"anyOf":[{"type":"string"},{"type":"array","items":{"type":"string"},"minItems":1}]})";
}

std::optional<VoterGroups> ParamType<VoterGroups>::read(const Value& value, Diagnostics& diagnostics) {
  if (value.is_scalar()) return VoterGroups{{value.text}};
  if (!value.is_list() || value.items.empty()) {
    params_detail::wrong_type(value, name(), diagnostics);
    return std::nullopt;
  }
  return VoterGroups{*ParamType<std::vector<std::string>>::read(value, diagnostics)};
}

Value ParamType<VoterGroups>::write(const VoterGroups& groups) {
  return ParamType<std::vector<std::string>>::write(groups.names);
}

VoteRule::VoteRule(const VoteOptions& options, const Roster& roster, AgentId requester)
    : options_(options), requester_(requester), rank_(roster.group_of(requester).agents.rank(requester)) {
  const VoterGroups named = options.voters.value_or(VoterGroups{});
  for (const std::string& name : named.names) {
    groups_.push_back(roster.find(name)->agents);
    voters_ += groups_.back().count;
  }
  samples_ = options.samples.value_or(voters_);
  needed_ = std::max(options.min_votes, options.rule == WinningRule::majority ? samples_ / 2 + 1 : 1);
}

AgentId VoteRule::voter(std::uint64_t poll, std::uint32_t sample) const {
  CONCLAVE_ASSERT(sample < samples_);
  if (!has_voters()) return requester_;
  auto position = static_cast<std::uint32_t>((first_voter(poll) + sample) % voters_);
  auto group = groups_.begin();
  for (; position >= group->count; ++group) position -= group->count;
  return (*group)[position];
}

std::optional<std::uint32_t> VoteRule::sample_of(std::uint64_t poll, AgentId voter) const {
  std::uint64_t before = 0;
  for (const AgentRange& group : groups_) {
    if (group.contains(voter)) {
      const auto sample =
          static_cast<std::uint32_t>((before + group.rank(voter) + voters_ - first_voter(poll)) % voters_);
      return sample < samples_ ? std::optional(sample) : std::nullopt;
    }
    before += group.count;
  }
  return std::nullopt;
}

std::optional<VoteRule> vote_rule_of(AgentId requester, const Roster& roster, const NetworkEstimate& estimate) {
  static const auto table = vote_params<VoteOptions>();
  if (index(requester) >= roster.size()) return std::nullopt;
  const Value* all = estimate.options(roster.group_of(requester).name, ProtocolCatalog::built_in_name(kVoteRequester));
  if (!all) return std::nullopt;

  VoteOptions options;
  Diagnostics already_checked;
  for (const ParamTable::Param& param : table.params())
    if (const Value* value = all->find(param.name); value && value->kind != Value::Kind::null)
      param.read(*value, &options, already_checked);
  return VoteRule(options, roster, requester);
}

}  // namespace conclave
