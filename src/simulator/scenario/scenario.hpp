// A validated scenario: what the loader makes of a YAML file and what the engine runs. Plain data, owns nothing live.
//
// Each section declares its keys in `params()`, which is where validation, `conclave explain scenario`, the JSON Schema
// and the resolved scenario come from.
#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <variant>
#include <vector>

#include "core/component.hpp"
#include "core/crypto.hpp"
#include "core/faults/moment.hpp"
#include "core/ids.hpp"
#include "core/input_limits.hpp"
#include "core/params.hpp"
#include "core/roster.hpp"
#include "core/time.hpp"
#include "core/units.hpp"

namespace conclave {

class LinkWatcher;

/// The entry of a fault that a search adds.
inline constexpr std::uint32_t kUnlistedFault = UINT32_MAX;

/// Hosts of a generated platform at most.
inline constexpr std::uint32_t kHostsMax = 1'000'000;

struct PlatformGraph;

/// A SimGrid platform file, or a graph file; a relative path is relative to the scenario file.
struct PlatformFile {
  std::filesystem::path path;
  std::shared_ptr<const PlatformGraph> graph{};  ///< null for a SimGrid file; see scenario/platform_graph.hpp
};

/// Hosts around one switch: two hosts are two link latencies apart.
struct StarPlatform {
  std::uint32_t hosts = 0;
  Duration latency = std::chrono::microseconds(500);
  Duration spread{};
  Bandwidth bandwidth{1'000'000'000};
  ComputeSpeed speed{1'000'000'000};
  std::uint32_t cores = 1;
  std::optional<Bandwidth> upload;    ///< replaces `bandwidth` from a host
  std::optional<Bandwidth> download;  ///< replaces `bandwidth` towards a host
  static const ParamTable& params();
};

/// Stars in several regions, joined by a full mesh with a given latency between each two.
struct RegionsPlatform {
  std::optional<std::string> file;  ///< while it is read: where names and round trips stand
  std::vector<std::string> names;
  std::vector<std::vector<Duration>> round_trips;  ///< [from][to], symmetric, the diagonal within a region
  std::uint32_t hosts = 1;
  std::vector<std::uint32_t> sizes;  ///< hosts of each region; empty if each has `hosts`
  Bandwidth bandwidth{1'000'000'000};
  Bandwidth core_bandwidth{10'000'000'000};
  ComputeSpeed speed{1'000'000'000};
  std::uint32_t cores = 1;
  std::optional<Bandwidth> upload;    ///< replaces `bandwidth` from a host
  std::optional<Bandwidth> download;  ///< replaces `bandwidth` towards a host
  static const ParamTable& params();
};

/// Two levels: racks of hosts, each behind its switch, joined by one core switch.
struct ClusterPlatform {
  std::uint32_t racks = 1;
  std::uint32_t hosts = 0;  ///< in each rack
  Duration latency = std::chrono::microseconds(10);
  Bandwidth bandwidth{10'000'000'000};
  Duration uplink_latency = std::chrono::microseconds(20);
  Bandwidth uplink_bandwidth{40'000'000'000};
  ComputeSpeed speed{1'000'000'000};
  std::uint32_t cores = 1;
  std::optional<Bandwidth> upload;    ///< replaces `bandwidth` from a host
  std::optional<Bandwidth> download;  ///< replaces `bandwidth` towards a host
  static const ParamTable& params();
};

using Platform = std::variant<PlatformFile, StarPlatform, RegionsPlatform, ClusterPlatform>;

enum class NetworkModel { message, flow };
enum class FluidModel { CM02, LV08, equal };
enum class NetworkTransport { none, tcp };
enum class QueueDiscipline { fifo, fair };
enum class ExecutorChoice { automatic, exact, windowed };
enum class ProcessorSharing { own, shared };

struct RadioRange;

struct NetworkSection {
  NetworkModel model = NetworkModel::message;
  FluidModel fluid = FluidModel::equal;
  ByteCount header{40};
  Duration loopback = std::chrono::microseconds(10);
  NetworkTransport transport = NetworkTransport::none;
  QueueDiscipline queue = QueueDiscipline::fifo;
  bool idle_restart = true;
  std::uint32_t initial_window = 10;  ///< segments
  Duration max_rto = std::chrono::seconds(120);
  Duration user_timeout = std::chrono::milliseconds(924'600);
  ByteCount send_buffer{std::uint64_t{4} << 20};
  ByteCount receive_buffer{std::uint64_t{32} << 20};
  bool hystart = false;
  std::shared_ptr<const RadioRange> range;
  bool tcp() const { return transport == NetworkTransport::tcp; }
  static const ParamTable& params();
};

struct CryptoSection {
  SignatureScheme signatures = SignatureScheme::modelled;
  Duration sign{};
  Duration verify{};
  static const ParamTable& params();
};

enum class ArrivalPattern : std::uint8_t { periodic, poisson };
enum class ArrivalPhase : std::uint8_t { zero, random, staggered };

/// One step of a workload's `profile`. Its factors multiply the rate that `every` gives.
struct RateStep {
  Duration length{};
  Factor factor{Factor::kOne};
  std::optional<Factor> ramp_to;
  static const ParamTable& params();
};

struct SizeSection;
struct ReplaySection;

/// The times and sizes of single requests come from core/offers.hpp, never from these members.
struct WorkloadSection {
  std::uint64_t requests = 0;  ///< of each agent; the expected number if it is random or differs between agents
  Duration every = std::chrono::milliseconds(100);
  Duration start{};
  ByteCount payload{0};
  std::optional<std::uint64_t> requests_max;  ///< the key `requests`
  std::optional<Duration> duration;
  std::optional<ArrivalPattern> arrivals;
  std::optional<ArrivalPhase> phase;
  std::optional<std::uint32_t> burst;
  std::optional<std::vector<RateStep>> profile;
  std::shared_ptr<const SizeSection> sizes;
  std::shared_ptr<const ReplaySection> replay;
  struct RateKey {};
  [[no_unique_address]] RateKey rate{};  ///< holds nothing, because the loader converts the key to `every`
  static const ParamTable& params();
};

struct AccessLinkSection;
struct HostSpeedSetting;
struct DiskSection;
struct ClockSection;
struct OverlaySection;
struct PlacesSection;
struct StakeSection;
struct Selection;
struct ChangeList;
struct ExecutionSection;
struct PerAgentSection;

/// One entry of `agents`. Beside the declared keys, an entry holds the options of each element of its stack under that
/// element's name.
struct GroupSection {
  std::string name;
  std::uint32_t count = 0;
  std::vector<std::string> stack;  ///< outermost first: layers, then one protocol
  Duration handling{};             ///< time that an agent spends on each input
  Duration handling_per_mb{};      ///< further time for each MB of an input
  std::vector<std::string> hosts;  ///< names of hosts, `*` for any text; empty for all
  std::optional<WorkloadSection> workload;
  ProtocolCatalog::Chosen protocol;
  std::vector<LayerCatalog::Chosen> layers;  ///< outermost first, as written in `stack`
  std::shared_ptr<const DiskSection> disk;
  std::shared_ptr<const ClockSection> clock;
  std::shared_ptr<const OverlaySection> overlay;
  std::shared_ptr<const StakeSection> stake;
  std::shared_ptr<const AccessLinkSection> access_link;
  std::shared_ptr<const HostSpeedSetting> host_speed;
  std::shared_ptr<const Selection> members;  ///< as written; the roster has the plan
  std::shared_ptr<const ChangeList> changes;
  std::shared_ptr<const PlacesSection> places;
  std::shared_ptr<const ExecutionSection> execution;
  std::shared_ptr<const PerAgentSection> per_agent;
  struct HostPriceKey {};
  /// It holds nothing, because the price is read from the resolved scenario (core/groups/host_price.hpp).
  [[no_unique_address]] HostPriceKey host_price{};
  static const ParamTable& params();
};

/// One entry of `faults`: these agents misbehave so.
struct BehaviourFault {
  BehaviourCatalog::Chosen behaviour;
  std::vector<AgentId> agents;
  std::string written;  ///< the selection as the scenario has it
  /// If true, `agents` is a whole group, and only the agent that leads when the behaviour begins is affected.
  bool leader_only = false;
  std::uint32_t entry = kUnlistedFault;  ///< its position in the resolved `faults`
  bool has_suspects = false;             ///< Only the run shows which of the Scenario::suspects it affects.
};

/// The agents at one end of links: those of the ranges and those that live on hosts of these names (`*` for any text).
struct LinkSide {
  std::vector<AgentRange> agents;
  std::vector<std::string> hosts;
  /// The groups whose leader at the start of the fault belongs to this side (scenario/faults/link_leaders.hpp).
  std::vector<AgentRange> leaders_of{};
  bool everyone() const { return agents.empty() && hosts.empty() && leaders_of.empty(); }
};
struct LinkDirection {
  LinkSide senders;
  std::vector<LinkSide> receivers;
};
/// Directions of one link fault at most: a mask of 32 bits tells which of them an agent belongs to.
inline constexpr std::size_t kLinkDirectionsMax = 32;

/// One entry of `faults`: this happens to messages on these links.
struct LinkFault {
  LinkCatalog::Chosen rule;
  std::vector<LinkDirection> directions;  ///< empty for all links
  std::vector<const RecordType*> kinds;   ///< of messages; empty for all
  std::optional<Moment> when;
  Time from;
  Time until;  ///< exclusive
  Probability probability;
  std::uint32_t line = 0;                ///< of the scenario's file; 0 if it came from an override
  std::uint32_t entry = kUnlistedFault;  ///< its position in the resolved `faults`
};

/// Entries of `faults` with the same text under this key are one fault, which has triggered if any of them has.
inline constexpr std::string_view kPartOfKey = "part_of";

/// One entry of `outages`: a host or a link is off from `at` until `until`.
struct OutageSection {
  std::optional<std::string> host;
  std::optional<std::string> link;
  Duration at{};
  std::optional<Duration> until;
  static const ParamTable& params();
};

/// How the results tell the course of the run, see run/results/work/time_series.hpp.
struct OverTimeSection {
  Duration every{};
  Duration after{};
  static constexpr std::int64_t kStepsMax = 10'000;
  static const ParamTable& params();
};

enum class TraceKept : std::uint8_t { always, small, never };
enum class ListLength : std::uint8_t { brief, extended };

/// How much a run keeps.
struct ResultsSection {
  TraceKept trace = TraceKept::small;
  ListLength lists = ListLength::brief;
  static const ParamTable& params();
};

/// How the loader has read one column of a table, or one attribute of a graph, recording or workflow.
struct ColumnReading {
  std::string file;     ///< as the scenario names it
  std::string column;   ///< its title, or its number from 1
  std::string read_as;  ///< its meaning, such as `latency`
  std::string unit;     ///< of its plain numbers; empty if it has none, or if each cell gives its own
  bool operator==(const ColumnReading&) const = default;
};

struct Scenario {
  std::filesystem::path file;  ///< as given on the command line
  std::string name;            ///< the file's stem
  std::string title;
  std::uint64_t seed = 0;
  /// The files of `python`, as canonical paths. If there are any, agents and observers must all run on one thread.
  std::vector<std::filesystem::path> python;
  std::string python_hash;  ///< of these files, the modules that they import, and the versions of Python and packages
  Platform platform;
  NetworkSection network;
  CryptoSection crypto;
  ProcessorSharing processors = ProcessorSharing::own;
  ExecutorChoice executor = ExecutorChoice::automatic;
  std::vector<GroupSection> groups;
  std::vector<BehaviourFault> faults;
  std::vector<LinkFault> link_faults;
  std::vector<std::string> drawn;  ///< those of the faults that a swarm has drawn, as one would write them
  std::vector<OutageSection> outages;
  Duration heal_at{};
  Duration stop_at{};
  bool strict = false;  ///< a warning fails the run
  std::optional<OverTimeSection> over_time;
  std::vector<CheckerCatalog::Chosen> checks;
  Advisories advisories;                      ///< found while loading
  bool stop_early = false;                    ///< see run/judge/settled_end.hpp
  std::optional<Duration> stop_after_work;    ///< see run/judge/work_end.hpp
  ResultsSection results;

  Roster roster;  ///< the groups' agents, faulty ones marked
  /// Not marked: whom a fault may find at a moment of the protocol, such as whoever is elected. They are honest until
  /// then.
  std::set<AgentId> suspects;
  Value resolved;  ///< everything as one could have written it, defaults included
  std::vector<ColumnReading> columns_read;
  /// kPartOfKey of each resolved entry of `faults`, or empty. `resolved` lacks it, because stored results have its
  /// hash.
  std::vector<std::string> fault_wholes;
  std::map<std::string, std::string> phrases;  ///< of the events that Python files declare, by kind
  LinkWatcher* link_watcher = nullptr;         ///< borrowed
  std::set<std::filesystem::path> files_read;  ///< by the loader, as canonical paths
  /// The user's modules, and the files that they have read and the folders that they have used. Null without `python`.
  std::function<std::vector<std::filesystem::path>()> python_inputs;
};

/// True if a group runs a process for each agent.
inline bool has_external_programs(const Scenario& scenario) {
  for (const GroupSection& group : scenario.groups)
    if (traits_of(ProtocolKind::kName, group.protocol.name).external) return true;
  return false;
}

}  // namespace conclave
