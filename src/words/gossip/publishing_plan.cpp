#include "words/gossip/publishing_plan.hpp"

#include <algorithm>

#include "core/groups/group_stack.hpp"
#include "core/variants.hpp"

namespace conclave {

const ParamTable& PublishingPlan::params() {
  static const auto table =
      Params<PublishingPlan>()
          .add("messages", &PublishingPlan::messages, "number of messages that the whole group publishes",
               {.most = 1'000'000})
          .add("publishers", &PublishingPlan::publishers,
               "number of agents that take turns to publish, evenly spaced in the group; one per message if not given",
               {.least = 1})
          .only_if("messages exceeds 0")
          .add("start", &PublishingPlan::start, "time of the first message")
          .only_if("messages exceeds 0")
          .add("every", &PublishingPlan::every, "time between two messages")
          .only_if("messages exceeds 0")
          .add("payload", &PublishingPlan::payload, "size of each message", {.most = ByteCount{std::uint64_t{1} << 30}})
          .only_if("messages exceeds 0");
  return table;
}

std::optional<PublishingPlan> PublishingPlan::of(const Group& group, const NetworkEstimate& estimate) {
  return stack_options<PublishingPlan>(estimate, group.name, version_in_stack(estimate, group.name, "gossip_peer"));
}

std::uint32_t PublishingPlan::publisher_count(std::uint32_t group_size) const {
  return std::min({publishers.value_or(messages), messages, group_size});
}

// Publisher p has the rank floor(p × size / count).
std::optional<std::uint32_t> PublishingPlan::first_message(std::uint32_t rank, std::uint32_t group_size) const {
  const std::uint64_t count = publisher_count(group_size);
  const std::uint64_t publisher = (rank * count + group_size - 1) / group_size;
  if (publisher >= count || publisher * group_size / count != rank) return std::nullopt;
  return static_cast<std::uint32_t>(publisher);
}

std::uint64_t PublishingPlan::due_by(Time time) const {
  if (time < Time(start)) return 0;
  if (every == Duration::zero()) return messages;
  return std::min<std::uint64_t>(messages, static_cast<std::uint64_t>((time - Time(start)) / every) + 1);
}

}  // namespace conclave
