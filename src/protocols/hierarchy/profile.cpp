#include "protocols/hierarchy/profile.hpp"

#include <algorithm>

namespace conclave {

const ParamTable& ProfileSection::params() {
  static const auto table =
      Params<ProfileSection>()
          .require("first", &ProfileSection::first, "rank in the group of the first agent with this profile")
          .add("count", &ProfileSection::count, "number of consecutive agents with this profile", {.least = 1})
          .add("abilities", &ProfileSection::abilities,
               "abilities from 0 to 100: leadership, then each skill of `roles` in order; sampled by default")
          .add("capacity", &ProfileSection::capacity, "capacity of each resource; 100 by default")
          .add("roles", &ProfileSection::roles, "maximum number of roles that it holds at once",
               {.least = 1, .most = 31})
          .add("memory", &ProfileSection::memory, "memory for tasks, instead of the group's `memory`")
          .add("model", &ProfileSection::model, "language model, instead of the `model` of the group's `caller`");
  return table;
}

const ParamTable& RoleSection::params() {
  static const auto table =
      Params<RoleSection>()
          .require("skill", &RoleSection::skill, "name of the skill; tasks of kind 0 require the first role")
          .add("needs", &RoleSection::needs, "ability for full speed; a holder with less takes proportionally longer",
               {.least = 1, .most = kAbilityMost})
          .add("least", &RoleSection::least, "minimum ability of a holder", {.most = kAbilityMost})
          .add("criticality", &RoleSection::criticality, "weight of this role in the assignment",
               {.least = 1, .most = 1000})
          .add("demand", &RoleSection::demand, "amount of each of its holder's resources that the role uses")
          .add("fewest", &RoleSection::fewest,
               "minimum number of holders, filled before other roles exceed their minimum")
          .add("most", &RoleSection::most, "maximum number of holders; 0: unlimited")
          .add("excludes", &RoleSection::excludes, "skills of the roles that no agent may hold together with this one")
          .add("fallback", &RoleSection::fallback, "replaces the group's `fallback` for the tasks of this role");
  return table;
}

Duration lead_delay(std::uint32_t ability, std::uint32_t needs, Duration message) {
  constexpr std::uint32_t kSlowestLead = 10;  // as slow as one who has a tenth of what is needed
  const std::uint32_t has = std::max({ability, 1u, needs / kSlowestLead});
  return ability >= needs ? Duration::zero() : message * (needs - std::min(needs, has)) / has;
}

Profile profile_of(std::uint32_t rank, const std::vector<ProfileSection>& written, std::uint32_t low,
                   std::size_t skills, std::size_t resources, const Stream& draws) {
  Profile profile;
  for (const ProfileSection& each : written) {
    if (rank < each.first || rank - each.first >= each.count) continue;
    profile = {each.abilities, each.capacity, each.roles};
    if (each.memory) profile.machine.memory = each.memory->bytes;
  }
  if (profile.abilities.empty())
    for (std::size_t skill = 0; skill < skills; skill++)
      profile.abilities.push_back(low + static_cast<std::uint32_t>(draws.at(skill) % (kAbilityMost - low + 1)));
  profile.abilities.resize(skills);
  profile.capacity.resize(resources, 100);
  return profile;
}

}  // namespace conclave
