// A schedule is a list of deviations from the fault-free execution. Each selects messages by their meaning or by a
// period of time, never by their number, and can be written as a fault of a scenario.
#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

#include "core/ids.hpp"
#include "core/record.hpp"
#include "core/roster.hpp"
#include "core/time.hpp"
#include "core/value.hpp"
#include "tools/explorer/act_traits.hpp"

namespace conclave {

struct Scenario;

/// A set of agents, bit i for agent i.
using AgentSet = std::uint64_t;
inline constexpr std::uint32_t kExploredAgentsMax = 64;

constexpr AgentSet only(AgentId id) {
  return AgentSet{1} << index(id);
}

AgentSet set_of(AgentRange agents);

/// A number that a message must have, or any.
struct NumberFilter {
  static constexpr std::uint64_t kAny = ~std::uint64_t{0};
  std::uint64_t number = kAny;
  bool any() const { return number == kAny; }
  auto operator<=>(const NumberFilter&) const = default;
};

/// The values that an altered field can have, by their names in `second_self`.
inline constexpr std::array<std::string_view, 5> kFalseWords{"nothing", "one", "earlier", "next", "invented"};

/// A field of a message, or of records inside it, as in `proposals.digest`. It stores its text without heap memory.
class FieldPath {
 public:
  static constexpr std::size_t kLengthMax = 95;

  FieldPath() = default;
  /// A longer text gives the empty path.
  explicit FieldPath(std::string_view text) {
    if (text.size() <= kLengthMax) std::ranges::copy(text, text_.begin());
  }
  std::string_view text() const { return text_.data(); }
  bool operator==(const FieldPath&) const = default;

 private:
  std::array<char, kLengthMax + 1> text_{};
};

/// One fault of a schedule. It is trivially copyable, so that processes of one program can exchange schedules.
struct Deviation {
  using Act = DeviationAct;
  Act act{};
  AgentId agent = kNobody;           ///< the sender, or kNobody for all; for `part` see far_side()
  AgentSet others = 0;               ///< the agents at the other end
  const RecordType* kind = nullptr;  ///< the kind of the selected messages; nullptr for all
  NumberFilter view;
  std::uint64_t further_views = 0;  ///< the number of following views that are selected too, or kAllFurther
  static constexpr std::uint64_t kAllFurther = ~std::uint64_t{0} >> 1;
  NumberFilter slot;
  NumberFilter nth;  ///< the ordinal among the sender's selected messages; `tell` does not use it
  Time at{};         ///< when it begins; Byzantine behaviour does not use it
  /// The length of a stop, or the delay of messages. If it is not zero for `lose` or `part`, the messages arrive after
  /// this delay instead of being lost.
  Duration by{};
  FieldPath field{};           ///< the field that `alter` changes
  std::string_view says{};     ///< the value that `alter` gives it: one of kFalseWords
  Time until = kNever;         ///< the end of a link fault; `heal_at` ends it at the latest
  std::uint8_t percent = 100;  ///< the probability that a selected message is affected
  AgentSet opposite = 0;       ///< for `split` and `part`: the side that faces `others`

  const ActTraits& traits() const { return kActTraits.at(static_cast<std::size_t>(act)); }
  bool loses() const { return (traits().flags & ActTraits::kLoses) != 0; }
  bool needs_streams() const { return (traits().flags & ActTraits::kNeedsStreams) != 0; }
  bool byzantine() const { return traits().scope == ActScope::byzantine; }
  bool of_disk() const { return traits().scope == ActScope::disk; }
  bool of_link() const { return traits().scope == ActScope::link; }
  bool of_connections() const { return traits().scope == ActScope::connection; }
  /// It affects agents from `at` on for the time `by`, and does not select messages.
  bool timed() const { return traits().scope == ActScope::stop || of_disk(); }
  bool operator==(const Deviation&) const = default;
};

using Schedule = std::vector<Deviation>;

/// The most deviations that a schedule can have.
inline constexpr std::size_t kDeviationsMax = 12;

AgentSet everybody(const Roster& roster);
/// Returns a selection such as `replica[1..3]`, or a list of them if one is not enough.
Value selection_of(AgentSet agents, const Roster& roster);

/// The agents that a `part` separates from its `others`: its `opposite`, if it has one. Otherwise, without an
/// `agent` these are all the rest. If the agent is one of the `others`, they are the rest of its group, and otherwise
/// it alone.
AgentSet far_side(const Deviation& partition, const Roster& roster);

/// The kind under which a search counts the deviation. A change of the seed has none.
std::optional<SearchedFault> fault_of(const Deviation& deviation);

/// The agents that the schedule makes Byzantine.
AgentSet byzantine_agents(const Schedule& schedule);

/// The seed that the schedule gives the run, if any.
std::optional<std::uint64_t> seed_of(const Schedule& schedule);
/// The number of the schedule's deviations, not counting a change of the seed.
std::size_t count_faults(const Schedule& schedule);

/// The name of a link fault's rule, and the rule's options.
std::pair<std::string_view, Value> link_rule_of(const Deviation& deviation);

/// The schedule as entries of a scenario's `faults`. With `layered`, Byzantine behaviour goes inside the layers.
Value as_faults(const Schedule& schedule, const Scenario& scenario, bool layered);

}  // namespace conclave
