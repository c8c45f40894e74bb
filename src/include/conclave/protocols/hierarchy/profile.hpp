// What agents can do: an ability for each skill, from 0 to 100, of which the first is leading; a capacity for each
// resource; how many roles they may hold at once. A profile is declared by its agent, so it is a claim.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "core/ids.hpp"
#include "core/optional_part.hpp"
#include "core/params.hpp"
#include "core/random.hpp"
#include "core/time.hpp"

namespace conclave {

inline constexpr std::uint32_t kAbilityMost = 100;
/// Index of the skill that managers need.
inline constexpr std::uint32_t kLead = 0;

/// Cores that a member uses at most.
inline constexpr std::uint32_t kCoresMax = 65'536;

/// The host of an agent, as the agent knows it.
struct Machine {
  std::uint32_t number = 0;  ///< agents of one number share the machine; 0: it has this one alone
  std::uint32_t cores = 1;
  std::uint64_t speed = 0;  ///< of a core, in operations a second; 0 if unknown
  std::uint32_t site = 0;   ///< machines of one site are near each other
  std::uint64_t link = 0;   ///< of its link, in bits a second; 0 if unknown
  std::optional<std::uint64_t> memory{};  ///< that the agent has for tasks, in bytes; unlimited if empty
  static void fields(auto& self, auto& field) {
    field("number", self.number);
    field("cores", self.cores);
    field("speed", self.speed);
    field("site", self.site);
    field("link", self.link);
    optional_part(field, "memory", self.memory);
  }
};

struct Profile {
  std::vector<std::uint32_t> abilities;
  std::vector<std::uint32_t> capacity;
  std::uint32_t roles_max = 1;
  Machine machine{};
};

/// How much longer a manager takes for a message, which takes an able one so long.
Duration lead_delay(std::uint32_t ability, std::uint32_t needs, Duration message);

using Profiles = std::map<AgentId, Profile>;

/// Some neighbours of a group, as a scenario describes them.
struct ProfileSection {
  std::uint32_t first = 0;
  std::uint32_t count = 1;
  std::vector<std::uint32_t> abilities;
  std::vector<std::uint32_t> capacity;
  std::uint32_t roles = 1;
  std::optional<ByteCount> memory{};
  std::optional<std::string> model{};
  static const ParamTable& params();
};

/// What becomes of tasks whose role nobody holds.
enum class Fallback { generalist, manager, report };
template <>
struct Choices<Fallback> {
  static constexpr std::pair<Fallback, std::string_view> kNames[] = {
      {Fallback::generalist, "generalist"}, {Fallback::manager, "manager"}, {Fallback::report, "report"}};
};

/// What a role of the work asks for: a skill, and a share of the holder's resources.
struct RoleSection {
  std::string skill;
  std::uint32_t needs = 50;
  std::uint32_t least = 20;
  std::uint32_t criticality = 1;
  std::vector<std::uint32_t> demand;
  std::uint32_t fewest = 0;
  std::uint32_t most = 0;
  std::vector<std::string> excludes;
  std::optional<Fallback> fallback{};
  static const ParamTable& params();
};

/// The profile of the agent of that rank: as written for it, otherwise with abilities drawn from [low, 100].
Profile profile_of(std::uint32_t rank, const std::vector<ProfileSection>& written, std::uint32_t low,
                   std::size_t skills, std::size_t resources, const Stream& draws);

}  // namespace conclave
