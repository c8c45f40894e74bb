#include "protocols/models/voting/vote_log.hpp"

#include <fmt/format.h>

#include <array>
#include <bit>

#include "core/clock.hpp"
#include "core/component.hpp"
#include "protocols/models/caller/caller_options.hpp"
#include "words/consensus/embedded_client.hpp"
#include "words/consensus/events.hpp"

namespace conclave {
namespace {

using SubjectWords = std::array<std::uint64_t, 4>;

/// The first word of a subject is this plus the kind of entry. A real digest begins so with probability 3 / 2^64.
constexpr std::uint64_t kPollEntryTag = 0x706f6c6c20202000;
constexpr std::uint32_t kPollEntryBytes = 32;

}  // namespace

Digest PollEntry::subject() const {
  const SubjectWords words{kPollEntryTag + static_cast<std::uint64_t>(kind), index(requester), poll, answer};
  return {std::bit_cast<decltype(Digest::bytes)>(words)};
}

std::optional<PollEntry> PollEntry::from(const Digest& subject) {
  const auto words = std::bit_cast<SubjectWords>(subject.bytes);
  const std::uint64_t kind = words[0] - kPollEntryTag;
  if (kind > static_cast<std::uint64_t>(Kind::close)) return std::nullopt;
  return PollEntry{static_cast<Kind>(kind), agent(static_cast<std::uint32_t>(words[1])), words[2], words[3]};
}

std::optional<VoteLogOptions> ParamType<VoteLogOptions>::read(const Value& value, Diagnostics& diagnostics) {
  const std::optional<EmbeddedClientOptions> client = ParamType<EmbeddedClientOptions>::read(value, diagnostics);
  return client ? std::optional(VoteLogOptions{client->chosen}) : std::nullopt;
}

void VoteLogOptions::check(const Deployment& deployment, const Value& written, Diagnostics& diagnostics) const {
  if (!client) return;
  const std::size_t before = diagnostics.count();
  client->check(deployment, diagnostics);
  if (diagnostics.count() > before) return;

  const Group& group = *deployment.roster.find(replicas());
  const NetworkEstimate& estimate = deployment.estimate;
  const Value* key = written.find(kEmbeddedClientName);
  check_same_layers(deployment, group, key ? key->at : written.at, diagnostics);

  if (!estimate.options(group.name, group.protocol) ||
      estimate.options(group.name, LayerCatalog::built_in_name(kVoteTally)))
    return;
  diagnostics.error(key ? key->at : written.at, fmt::format("the replicas `{}` do not count votes", group.name),
                    fmt::format("put the layer `vote_tally` directly before `{}` in their `stack`", group.protocol));
}

void VoteLog::submit(const View& view, const PollEntry& entry, Outbox& out) {
  submitted_.emplace(++requests_, entry);
  step_client(view, Request{requests_, kPollEntryBytes, entry.subject()}, out);
}

std::vector<PollEntry> VoteLog::handle(const View& view, const Input& input, Outbox& out) {
  const auto* timer = std::get_if<TimerFired>(&input);
  if (std::holds_alternative<Request>(input) || (timer && timer->key.name != 0)) return {};
  // Replicas ignore numbers that they have seen, so an agent that has lost its state must continue above them.
  if (std::holds_alternative<Start>(input)) requests_ = static_cast<std::uint64_t>(nanoseconds(true_time(view)) / 1000);
  return step_client(view, input, out);
}

std::vector<PollEntry> VoteLog::step_client(const View& view, const Input& input, Outbox& out) {
  const std::size_t first = out.effects().size();
  client_->step(view, input, out);

  std::vector<PollEntry> logged;
  for (std::size_t i = first; i < out.effects().size(); i++) {
    const auto* emit = std::get_if<Emit>(&out.effects()[i]);
    const auto* completed = emit ? emit->event->as<RequestCompleted>() : nullptr;
    if (!completed) continue;
    if (const auto entry = submitted_.extract(completed->request)) logged.push_back(entry.mapped());
  }
  return logged;
}

}  // namespace conclave
