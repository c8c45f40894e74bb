#include "protocols/models/voting/requester_options.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "core/component.hpp"
#include "core/groups/group_stack.hpp"
#include "core/text/wording.hpp"
#include "protocols/models/caller/capped_backoff.hpp"
#include "protocols/models/caller/model_caller.hpp"
#include "protocols/models/caller/workload_calls.hpp"
#include "words/consensus/embedded_client.hpp"

namespace conclave {
namespace {

Location place_of_option(const Value& written, std::string_view option) {
  const Value* value = written.find(option);
  return value ? value->at : written.at;
}

/// Returns nothing if the estimate has no options.
std::optional<VoterOptions> voter_options(const Deployment& deployment, const std::string& group) {
  return stack_options<VoterOptions>(deployment.estimate, group, kModelVoter);
}

void check_voter_group(const RequesterOptions& options, const std::string& name, const Deployment& deployment,
                       Location at, Diagnostics& diagnostics) {
  const Group* group = deployment.roster.find(name);
  if (!group) {
    std::vector<std::string> names;
    for (const Group& known : deployment.roster.groups()) names.push_back(known.name);
    return diagnostics.error(at, fmt::format("there is no group `{}` of voters", name), suggestion(name, names));
  }
  if (group->protocol != ProtocolCatalog::built_in_name(kModelVoter))
    return diagnostics.error(at, fmt::format("the group `{}` runs `{}`, which does not vote", name, group->protocol),
                             "expected a group with `model_voter`");
  if (std::ranges::count(options.voters->names, name) > 1)
    return diagnostics.error(at, fmt::format("the group `{}` is listed twice", name), "each voter has one vote");
  check_same_layers(deployment, *group, at, diagnostics);

  const std::optional<VoterOptions> voter = voter_options(deployment, name);
  if (!voter) return;
  const std::string own = options.log.client ? options.log.replicas() : "";
  if (!own.empty() && (!voter->log.client || voter->log.replicas() != own))
    diagnostics.error(at, fmt::format("the voters `{}` do not submit their votes to `{}`", name, own),
                      fmt::format("give them `consensus_client: {{ replicas: {} }}`", own));
  if (own.empty() && voter->log.client)
    diagnostics.error(at, fmt::format("the voters `{}` have a `consensus_client`, but the requester has none", name),
                      "give that option to both or to neither");
}

}  // namespace

RequesterOptions::RequesterOptions() = default;

const ParamTable& RequesterOptions::params() {
  using Options = RequesterOptions;
  static const auto table =
      vote_params<Options>()
          .add("deadline", &Options::deadline,
               "time after which the votes that have arrived are counted. If not set: none without `voters`, else 10 "
               "times the mean duration of a voter's conversation, and at least 10 minutes",
               {.least = std::chrono::nanoseconds(1)})
          .derived()
          .add("caller", &Options::caller, "the provider and the model, retries and the requester's budget")
          .only_if("voters is not given")
          .add("calls", &Options::calls, "the conversation that gives one answer")
          .only_if("voters is not given")
          .add("consensus_client", &Options::log,
               "options of the client that submits polls to replicas with `vote_tally`, which then count the votes; "
               "`outstanding` is 64 by default");
  return table;
}

void RequesterOptions::check(const Deployment& deployment, const Value& written, Diagnostics& diagnostics) const {
  const std::size_t before = diagnostics.count();
  if (!voters && !samples)
    return diagnostics.error(written.at, "`vote_requester` has neither `voters` nor `samples`",
                             "name a group of `model_voter` agents, or give the number of its own answers per task");
  if (!voters && log.client)
    return diagnostics.error(place_of_option(written, kEmbeddedClientName), "voting through consensus needs `voters`",
                             "name a group of `model_voter` agents, or remove `consensus_client`");

  if (voters) {
    log.check(deployment, written, diagnostics);
    for (const std::string& name : voters->names)
      check_voter_group(*this, name, deployment, place_of_option(written, "voters"), diagnostics);
  } else {
    check_workload_calls(caller, calls, deployment, written, diagnostics);
  }
  if (diagnostics.count() > before) return;

  const std::uint32_t available = VoteRule({.voters = voters}, deployment.roster, deployment.self).samples();
  const std::uint32_t asked = samples.value_or(available);
  if (voters && (asked > available || asked == 0))
    diagnostics.error(place_of_option(written, samples ? "samples" : "voters"),
                      fmt::format("{} voters cannot give {} samples", available, std::max(asked, 1U)),
                      "each voter has one vote: add voters, or lower `samples`");
  else if (asked > kSamplesMax)
    diagnostics.error(place_of_option(written, "voters"), fmt::format("{} voters would answer each task", asked),
                      fmt::format("set `samples` to {} or less", kSamplesMax));
  else if (min_votes > asked)
    diagnostics.error(place_of_option(written, "min_votes"),
                      fmt::format("no answer can get {} from {} samples", counted(min_votes, "vote"), asked),
                      fmt::format("expected {} or less", asked));
}

void RequesterOptions::derive(const Deployment& deployment, Derivation& derivation) {
  constexpr std::uint64_t kConversations = 10;
  note_capped_backoff(caller, derivation);
  if (!voters) return derive_workload_calls(deployment, derivation);

  Duration longest{};
  for (const std::string& name : voters->names)
    if (const std::optional<VoterOptions> voter = voter_options(deployment, name))
      longest = std::max(longest, ModelCaller(voter->caller, deployment).estimate({.plan = voter->calls}).duration);
  if (!deadline) deadline = std::chrono::minutes(10);
  derivation.at_least("deadline", *deadline, repeated(longest, kConversations), longest,
                      "a voter's conversation takes that long on average");
}

}  // namespace conclave
