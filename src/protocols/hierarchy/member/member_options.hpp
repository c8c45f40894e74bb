// The options of a member of a hierarchy, and the rules of its parts that follow from them.
#pragma once

#include <functional>
#include <optional>
#include <string_view>
#include <vector>

#include "core/catalog.hpp"
#include "core/derivation.hpp"
#include "protocols/hierarchy/member/oversight.hpp"
#include "protocols/hierarchy/member/succession.hpp"
#include "protocols/hierarchy/profile.hpp"
#include "protocols/hierarchy/root/chart.hpp"
#include "protocols/hierarchy/root/planning.hpp"
#include "protocols/hierarchy/root/prediction.hpp"
#include "protocols/hierarchy/team/detail/worker_pool.hpp"
#include "protocols/hierarchy/team/supervision.hpp"
#include "protocols/models/caller/caller_options.hpp"
#include "words/hierarchy/scheduler.hpp"

namespace conclave {

/// The host of an agent.
struct MachineSection {
  std::uint32_t number = 0;
  std::uint32_t cores = 1;
  ComputeSpeed speed{1'000'000'000};
  std::optional<Bandwidth> bandwidth;
  std::uint32_t site = 0;
  static const ParamTable& params();
};

/// The way of a large result to the tasks that need it.
enum class DataPath { root, direct };
template <>
struct Choices<DataPath> {
  static constexpr std::pair<DataPath, std::string_view> kNames[] = {{DataPath::root, "root"},
                                                                     {DataPath::direct, "direct"}};
};

enum class StaffingPolicy { all, fewest };
template <>
struct Choices<StaffingPolicy> {
  static constexpr std::pair<StaffingPolicy, std::string_view> kNames[] = {{StaffingPolicy::all, "all"},
                                                                           {StaffingPolicy::fewest, "fewest"}};
};

/// What becomes of a job once one of its tasks has failed for good.
enum class FailurePolicy { continue_job, stop_job };
template <>
struct Choices<FailurePolicy> {
  static constexpr std::pair<FailurePolicy, std::string_view> kNames[] = {{FailurePolicy::continue_job, "continue"},
                                                                          {FailurePolicy::stop_job, "stop_job"}};
};

inline constexpr std::uint32_t kWindowMax = 1000;

struct MemberOptions {
  StructureKind structure = StructureKind::tree;
  std::uint32_t span = 0;
  AssignmentMethod assignment = AssignmentMethod::optimal;
  Fallback fallback = Fallback::generalist;
  std::uint32_t electors = 3;
  std::vector<RoleSection> roles;
  std::vector<ProfileSection> profiles;
  std::uint32_t ability_low = 60;
  std::uint32_t lead_needs = 60;
  std::uint32_t lead_least = 20;
  std::uint32_t resources = 0;
  std::uint32_t window = 2;
  std::uint32_t retries = 3;
  ComputeSpeed speed{1'000'000'000};
  std::optional<MachineSection> machine;  ///< the engine fills in the agent's host
  Duration latency = std::chrono::milliseconds(1);
  Duration message_cost = std::chrono::microseconds(20);
  std::optional<Bandwidth> bandwidth;
  Duration register_for = std::chrono::milliseconds(50);
  Duration join_within = std::chrono::seconds(1);
  Duration heartbeat = std::chrono::milliseconds(100);
  DetectorKind detector = DetectorKind::timeout;
  Duration timeout = std::chrono::milliseconds(350);
  std::uint32_t phi = 8;
  ElectionKind election = ElectionKind::lease;
  RingOrder ring = RingOrder::ranks;
  Duration answer_within = std::chrono::milliseconds(100);
  Duration lease = std::chrono::milliseconds(400);
  SupervisionStrategy supervision = SupervisionStrategy::one_for_one;
  std::optional<std::uint32_t> restarts;
  Duration period = std::chrono::seconds(5);
  Duration backoff = std::chrono::milliseconds(50);
  Probability hysteresis = Probability::of(0.2);
  Duration calm = std::chrono::seconds(5);
  Duration overload = std::chrono::milliseconds(50);
  Duration task_timeout{};
  Duration probation = std::chrono::seconds(30);
  bool enforce_deadlines = false;
  bool pace = true;
  std::optional<SchedulerChoice> scheduler;
  DataPath data = DataPath::root;
  bool all_cores = true;
  bool speculate = true;
  std::optional<ByteCount> memory{};
  std::optional<CallerOptions> caller{};
  std::uint32_t delegation_tokens = 0;
  std::optional<JobOrder> job_order{};
  std::optional<std::uint32_t> job_limit{};
  bool switch_roles = true;
  std::optional<bool> rebalance{};  ///< true if empty
  std::optional<Duration> speculate_after{};
  std::optional<StaffingPolicy> staffing{};
  std::optional<FailurePolicy> on_failure{};
  std::optional<std::uint32_t> worker_loss_limit{};
  std::optional<std::vector<TeamSection>> chart{};
  std::optional<ElasticSection> elastic{};
  static const ParamTable& params();
};

/// The roles as written, or one that everybody can take.
std::vector<RoleSection> roles_of(const MemberOptions& options);
PlanningRules planning_of(const MemberOptions& options);
std::vector<std::uint32_t> needs_of(const MemberOptions& options);
/// The profile that an agent truly has.
Profile own_profile(const MemberOptions& options, const Deployment& deployment);
/// What the member believes of links: what it is told, or its own one's.
Bandwidth bandwidth_of(const MemberOptions& options);
std::vector<AgentId> electors_of(const MemberOptions& options, AgentRange group);
/// The name of the scheduler that is written, or of the default for the structure.
std::string_view scheduler_name(const MemberOptions& options);
bool backfills(const MemberOptions& options);
/// True if all tasks wait at the root until a worker can start them (team/batch_dispatcher.hpp).
bool has_batch_queue(const MemberOptions& options);
/// True if the root must not change the shape of the organisation, even for an overloaded manager.
bool has_fixed_shape(const MemberOptions& options);
/// The scheduler that is written, or the default for the structure.
std::unique_ptr<Scheduler> make_scheduler(const MemberOptions& options, const Deployment& deployment);

/// Sets the defaults that follow from other options, such as `structure: given` from a `chart`.
void imply_defaults(MemberOptions& options, const std::function<bool(std::string_view)>& is_stated);
/// Warns about options that have no effect beside others.
void warn_about_options(const MemberOptions& options, const Deployment& deployment, Derivation& derivation);
void check_member(const MemberOptions& stated, const Deployment& deployment, const Value& written,
                  Diagnostics& diagnostics);

}  // namespace conclave
