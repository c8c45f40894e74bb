#include "simulator/run/results/work/window_limit.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <map>
#include <utility>

#include "core/component.hpp"
#include "core/estimate.hpp"
#include "core/groups/group_stack.hpp"
#include "core/text/join_text.hpp"
#include "core/text/wording.hpp"
#include "core/units.hpp"
#include "observers/ledgers/served_work.hpp"

namespace conclave {

namespace {

/// The messages from one sender to one receiver.
struct MessageStream {
  AgentId sender = kNobody, receiver = kNobody;
  double offered = 0, completed = 0;
  double total_latency_s = 0;
  Time first_offer = kNever, last_offer = kStartOfRun, last_completion = kStartOfRun;
  Duration fastest = Duration::max();

  void add(const WorkUnit& unit) {
    offered += static_cast<double>(unit.count);
    first_offer = std::min(first_offer, unit.offered);
    last_offer = std::max(last_offer, unit.offered);
    if (unit.state != WorkState::completed) return;

    completed++;
    total_latency_s += seconds(unit.ended - unit.offered);
    last_completion = std::max(last_completion, unit.ended);
    fastest = std::min(fastest, unit.ended - unit.offered);
  }
};

/// The result's `completed` is 0 if no message has arrived.
MessageStream slowest_stream(const WorkAccount& account, Time end) {
  std::map<std::pair<AgentId, AgentId>, MessageStream> streams;
  account.each(end, [&](const WorkUnit& unit) {
    if (unit.owner == kNobody || unit.peer == kNobody) return;
    streams.try_emplace({unit.owner, unit.peer}, MessageStream{unit.owner, unit.peer}).first->second.add(unit);
  });

  MessageStream slowest;
  for (const auto& [ends, stream] : streams)
    if (stream.total_latency_s > slowest.total_latency_s) slowest = stream;
  return slowest;
}

struct WindowOption {
  std::string path;
  std::string words;
  std::uint32_t messages;
};

/// Returns the options that limit the messages in flight. There are none unless both layers have windows and credits.
std::vector<WindowOption> window_options(const MessageStream& stream, const RunFacts& facts) {
  std::vector<WindowOption> found;
  for (const auto& [id, option] : {std::pair(stream.sender, "window"), std::pair(stream.receiver, "window"),
                                   std::pair(stream.receiver, "credit")}) {
    const Group& group = facts.roster.whole().group_of(id);
    const ComponentInfo* layer = layer_with(facts.estimate, group, StackRole::reliability);
    if (!layer) return {};
    const auto messages = option_in<std::uint32_t>(facts.estimate.options(group.name, layer->name), option);
    if (!messages) return {};

    std::string path = fmt::format("agents.{}.{}.{}", group.name, layer->name, option);
    if (std::ranges::count(found, path, &WindowOption::path) == 0)
      found.push_back({std::move(path), fmt::format("the `{}` of `{}`", option, layer->name), *messages});
  }
  return found;
}

}  // namespace

std::optional<WindowLimit> find_window_limit(const WorkAccount& account, Time end, const RunFacts& facts) {
  // A stream that stays below this share of the window's rate has another limit, such as loss.
  constexpr double kReachedShareLeast = 0.6;
  // Receivers may delay their acknowledgements until the window is half full.
  constexpr double kWindowMargin = 2;
  constexpr double kWindowMost = 65'536;

  if (account.kind().name != kMessagesWork) return std::nullopt;
  const MessageStream stream = slowest_stream(account, end);
  if (stream.completed == 0 || stream.last_offer <= stream.first_offer) return std::nullopt;
  const std::vector<WindowOption> options = window_options(stream, facts);
  if (options.empty()) return std::nullopt;

  // The way back is as long as the fastest message at most, and as long as its route at least.
  const WindowOption& smallest = *std::ranges::min_element(options, {}, &WindowOption::messages);
  const Duration longest_trip = 2 * stream.fastest;
  const Duration shortest_trip =
      stream.fastest + std::min(stream.fastest, facts.estimate.latency(stream.receiver, stream.sender));
  const double offered_per_s = (stream.offered - 1) / seconds(stream.last_offer - stream.first_offer);
  const double completed_per_s = stream.completed / seconds(stream.last_completion - stream.first_offer);
  if (offered_per_s * seconds(shortest_trip) <= smallest.messages ||
      completed_per_s * seconds(longest_trip) < kReachedShareLeast * smallest.messages)
    return std::nullopt;

  const double needed = std::ceil(kWindowMargin * offered_per_s * seconds(longest_trip));
  if (needed > kWindowMost) return std::nullopt;

  WindowLimit limit{.name = smallest.words, .advice = {}, .options = {}, .needed = static_cast<std::uint32_t>(needed)};
  for (const WindowOption& option : options)
    if (option.messages < limit.needed) limit.options.push_back(option.path);
  limit.advice = fmt::format(
      "With {} per round trip of {}, {} can send at most {} of its {} per second to {}; raise `{}` to {}",
      counted(smallest.messages, "message"), rounded(shortest_trip), facts.roster.whole().name(stream.sender),
      rounded_number(smallest.messages / seconds(shortest_trip), 3), rounded_number(offered_per_s, 3),
      facts.roster.whole().name(stream.receiver), join_text(limit.options, "` and `"), limit.needed);
  return limit;
}

}  // namespace conclave
