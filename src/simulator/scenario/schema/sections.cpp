#include "simulator/scenario/schema/sections.hpp"

#include <algorithm>
#include <charconv>

#include "core/groups/host_price.hpp"
#include "core/host/clock_options.hpp"
#include "core/setting_scope.hpp"
#include "simulator/scenario/groups/access_link.hpp"
#include "simulator/scenario/groups/changes_section.hpp"
#include "simulator/scenario/groups/disk_settings.hpp"
#include "simulator/scenario/groups/execution_settings.hpp"
#include "simulator/scenario/groups/host_speed.hpp"
#include "simulator/scenario/groups/overlay_section.hpp"
#include "simulator/scenario/groups/per_agent.hpp"
#include "simulator/scenario/groups/places.hpp"
#include "simulator/scenario/groups/stake_section.hpp"
#include "simulator/scenario/schema/choices.hpp"

namespace conclave {

namespace {

constexpr ByteCount kHeaderMax{std::uint64_t{1} << 20};
constexpr std::uint32_t kCoresMax = 4096;
constexpr std::uint32_t kRacksMax = 100'000;

constexpr Limits<Bandwidth> kSomeBandwidth{.least = Bandwidth{1}};
constexpr Limits<ComputeSpeed> kSomeSpeed{.least = ComputeSpeed{1}};
constexpr Limits<std::uint32_t> kSomeCores{.least = 1, .most = kCoresMax};
constexpr Limits<std::uint32_t> kSomeHosts{.least = 1, .most = kHostsMax};

constexpr std::string_view kUploadMeaning = "bandwidth of each access link from its host; replaces `bandwidth`";
constexpr std::string_view kDownloadMeaning = "bandwidth of each access link towards its host; replaces `bandwidth`";
constexpr std::string_view kMessagesMeaning =
    "rules that give messages their guarantee, conversation and order; the first that selects a message applies";

/// A table in which some keys have no fixed default and yet are optional, because the loader derives them.
class WithDerivedKeys final : public ParamTable {
 public:
  WithDerivedKeys(const ParamTable& table, std::initializer_list<std::string_view> keys) : ParamTable(table) {
    for (Param& param : params_)
      if (std::ranges::count(keys, param.name) > 0) param.required = false;
  }
};

bool has_several_regions(const SettingScope& scope) {
  return scope.values("names").size() != 1;
}

/// One name, or a list of names.
bool is_names(const Value& value) {
  return value.is_scalar() || (value.is_list() && std::all_of(value.items.begin(), value.items.end(),
                                                              [](const Value& item) { return item.is_scalar(); }));
}

/// One that several components share appears once.
void add_sections(const ParamTable& table, std::vector<SectionInfo>& all) {
  std::vector<const ParamTable*> added;
  for (const ParamTable::Param& param : table.params()) {
    const bool known = std::any_of(all.begin(), all.end(), [&](const SectionInfo& section) {
      return section.name == param.name && section.params == param.section;
    });
    if (!param.section || known) continue;
    all.push_back({param.name, param.meaning, param.section});
    added.push_back(param.section);
  }
  for (const ParamTable* section : added) add_sections(*section, all);
}

}  // namespace

const ParamTable& StarPlatform::params() {
  static const auto table =
      Params<StarPlatform>()
          .require("hosts", &StarPlatform::hosts, "number of hosts, named host-0, host-1, …; one per agent by default",
                   kSomeHosts)
          .add("latency", &StarPlatform::latency, "latency of each access link; two hosts are two links apart")
          .add("spread", &StarPlatform::spread,
               "latency added per host: the link of host-i has `latency` + i × `spread`")
          .add("bandwidth", &StarPlatform::bandwidth, "bandwidth of each access link, per direction", kSomeBandwidth)
          .only_if("upload is not given or download is not given")
          .add("upload", &StarPlatform::upload, kUploadMeaning, {.least = Bandwidth{1}})
          .add("download", &StarPlatform::download, kDownloadMeaning, {.least = Bandwidth{1}})
          .add("speed", &StarPlatform::speed, "speed of one core", kSomeSpeed)
          .only_if("processors is shared or stack reads host")
          .add("cores", &StarPlatform::cores, "cores per host", kSomeCores)
          .only_if("processors is shared or stack reads host");
  static const WithDerivedKeys keys(table, {"hosts"});
  return keys;
}

const ParamTable& RegionsSection::params() {
  static const auto table =
      Params<RegionsSection>()
          .add("file", &RegionsPlatform::file,
               "CSV table of round-trip times in milliseconds, relative to the scenario, which replaces "
               "`round_trips`; one triangle is enough, and the two directions are averaged")
          .add("columns", &RegionsSection::columns,
               "the columns `from`, `to` and `latency` of a table with a row for each pair")
          .add("where", &RegionsSection::where, "only the rows of such a table with these values are read")
          .add("names", &RegionsPlatform::names, "names of the regions; with `file`, those to take from it")
          .add("round_trips", &RegionsPlatform::round_trips,
               "symmetric matrix of round-trip times; the diagonal is the time within a region")
          .add("hosts", &RegionsPlatform::hosts, "hosts per region; by default one for each of its agents", kSomeHosts)
          .always_derived()
          .only_if("sizes is not given")
          .add("sizes", &RegionsPlatform::sizes, "hosts of each region, in the order of the names; replaces `hosts`")
          .add("bandwidth", &RegionsPlatform::bandwidth, "bandwidth of each access link, per direction", kSomeBandwidth)
          .only_if("upload is not given or download is not given")
          .add("upload", &RegionsPlatform::upload, kUploadMeaning, {.least = Bandwidth{1}})
          .add("download", &RegionsPlatform::download, kDownloadMeaning, {.least = Bandwidth{1}})
          .add("core_bandwidth", &RegionsPlatform::core_bandwidth, "bandwidth of the link between two regions",
               kSomeBandwidth)
          .only_if("there are several regions", has_several_regions)
          .add("speed", &RegionsPlatform::speed, "speed of one core", kSomeSpeed)
          .only_if("processors is shared or stack reads host")
          .add("cores", &RegionsPlatform::cores, "cores per host", kSomeCores)
          .only_if("processors is shared or stack reads host");
  return table;
}

const ParamTable& ClusterPlatform::params() {
  static const auto table =
      Params<ClusterPlatform>()
          .add("racks", &ClusterPlatform::racks, "number of racks", {.least = 1, .most = kRacksMax})
          .require("hosts", &ClusterPlatform::hosts, "hosts per rack; by default enough for one per agent", kSomeHosts)
          .add("latency", &ClusterPlatform::latency, "latency of each access link")
          .add("bandwidth", &ClusterPlatform::bandwidth, "bandwidth of each access link, per direction", kSomeBandwidth)
          .only_if("upload is not given or download is not given")
          .add("upload", &ClusterPlatform::upload, kUploadMeaning, {.least = Bandwidth{1}})
          .add("download", &ClusterPlatform::download, kDownloadMeaning, {.least = Bandwidth{1}})
          .add("uplink_latency", &ClusterPlatform::uplink_latency,
               "latency of the link between a rack and the core switch")
          .only_if("racks exceeds 1")
          .add("uplink_bandwidth", &ClusterPlatform::uplink_bandwidth,
               "bandwidth of the link between a rack and the core switch", kSomeBandwidth)
          .only_if("racks exceeds 1")
          .add("speed", &ClusterPlatform::speed, "speed of one core", kSomeSpeed)
          .only_if("processors is shared or stack reads host")
          .add("cores", &ClusterPlatform::cores, "cores per host", kSomeCores)
          .only_if("processors is shared or stack reads host");
  static const WithDerivedKeys keys(table, {"hosts"});
  return keys;
}

const ParamTable& PlatformSection::params() {
  static const auto table =
      Params<PlatformSection>()
          .add("file", &PlatformSection::file,
               "SimGrid platform file: a path relative to the scenario, or a shipped platform")
          .add("star", &PlatformSection::star, "generated topology: hosts around one switch")
          .add("regions", &PlatformSection::regions, "generated topology: regions with given round-trip times")
          .add("cluster", &PlatformSection::cluster, "generated topology: racks of hosts around a core switch")
          .add("graph", &PlatformSection::graph, "a host for each node of a graph file, and a link for each edge");
  return table;
}

const ParamTable& NetworkSection::params() {
  static const auto table =
      Params<NetworkSection>()
          .add(
              "model", &NetworkSection::model,
              "message: messages queue at every link of their route; flow: all messages are flows that share bandwidth "
              "in SimGrid's fluid model")
          .add("fluid", &NetworkSection::fluid,
               "how flows share a link: in equal parts, or with the weights of SimGrid's model of that name, which "
               "favour short routes")
          .only_if("model is flow")
          .add("header", &NetworkSection::header, "header size added to each message", {.most = kHeaderMax})
          .add("loopback", &NetworkSection::loopback, "latency between two agents on the same host")
          .add("range", &NetworkSection::range, "radio range between agents that have `places`")
          .add("transport", &NetworkSection::transport,
               "none: each message travels by itself and can be lost; tcp: each pair of agents has a connection with a "
               "congestion window, in-order delivery and retransmission")
          .add("queue", &NetworkSection::queue,
               "how connections share a link: first in, first out, or in turns with priority for sparse ones")
          .only_if("transport is tcp")
          .add("idle_restart", &NetworkSection::idle_restart,
               "an idle connection returns to the initial window, as with Linux's tcp_slow_start_after_idle")
          .only_if("transport is tcp")
          .add("initial_window", &NetworkSection::initial_window, "first congestion window, in segments of 1,448 bytes",
               {.least = 1, .most = 10'000})
          .only_if("transport is tcp")
          .add("hystart", &NetworkSection::hystart,
               "slow start ends when the connection meets a queue on its path, as with Linux's Cubic")
          .only_if("transport is tcp")
          .add("send_buffer", &NetworkSection::send_buffer,
               "size of a connection's send buffer, as the maximum of Linux's tcp_wmem; 5/6 of it can be in flight",
               {.least = ByteCount{4096}, .most = ByteCount{std::uint64_t{1} << 30}})
          .only_if("transport is tcp")
          .add("receive_buffer", &NetworkSection::receive_buffer,
               "largest window of a receiver, which grows from 128 KiB as it reads, as the maximum of Linux's tcp_rmem",
               {.least = ByteCount{4096}, .most = ByteCount{std::uint64_t{1} << 30}})
          .only_if("transport is tcp")
          .add("max_rto", &NetworkSection::max_rto, "limit of the retransmission timeout's backoff",
               {.least = std::chrono::milliseconds(200)})
          .only_if("transport is tcp")
          .add("user_timeout", &NetworkSection::user_timeout,
               "a connection that makes no progress for this long breaks, and its queued messages are dropped",
               {.least = std::chrono::milliseconds(1)})
          .only_if("transport is tcp");
  return table;
}

const ParamTable& CryptoSection::params() {
  static const auto table = Params<CryptoSection>()
                                .add("signatures", &CryptoSection::signatures,
                                     "ed25519: real signatures; modelled: placeholders with the same size and "
                                     "simulated cost, which are faster to simulate")
                                .add("sign", &CryptoSection::sign, "simulated time to create one signature")
                                .add("verify", &CryptoSection::verify, "simulated time to verify one signature");
  return table;
}

template <>
struct ParamType<GroupSection::HostPriceKey> {
  static std::string name() { return ParamType<PriceRate>::name(); }
  static std::string schema() { return ParamType<PriceRate>::schema(); }
  static std::optional<GroupSection::HostPriceKey> read(const Value& value, Diagnostics& diagnostics) {
    ParamType<PriceRate>::read(value, diagnostics);
    return std::nullopt;
  }
  static Value write(GroupSection::HostPriceKey) { return {}; }
};

const ParamTable& GroupSection::params() {
  static const auto table =
      Params<GroupSection>()
          .require("group", &GroupSection::name, "name of the group")
          .require("count", &GroupSection::count, "number of agents; by default 1, or that of the overlay's file",
                   {.least = 1, .most = kAgentsMax})
          .require(
              "stack", &GroupSection::stack,
              "layers, outermost first, followed by one protocol; set the options of each under a key with its name")
          .add("overlay", &GroupSection::overlay, "graph of connections among the agents; give exactly one kind")
          .add("clock", &GroupSection::clock, "drift and offset of the agents' clocks; they are perfect if not given")
          .add("disk", &GroupSection::disk, "a disk for each agent, on which its protocol stores its state")
          .add(kExecutionKey, &GroupSection::execution,
               "the time in which replicas execute decided blocks, for which their replies wait")
          .add("stake", &GroupSection::stake,
               "voting weights of the agents: a list with one amount per agent, a distribution, or a column of a table")
          .add("members", &GroupSection::members, "replicas that vote at the start; by default the whole group")
          .add("changes", &GroupSection::changes, "planned changes of the members or their stake, in order of time")
          .add("handling", &GroupSection::handling, "simulated processing time per input")
          .add("handling_per_mb", &GroupSection::handling_per_mb,
               "further processing time for each MB of a message or transfer that arrives, without the network's "
               "headers, and of a workload request's payload; it counts as `handling`, and sending is free")
          .add("hosts", &GroupSection::hosts,
               "hosts on which the agents are placed; the entries take turns, and a pattern with `*` or the name of a "
               "region stands for its next host; all hosts if empty")
          .add("places", &GroupSection::places, "where the group's agents are, and how they move")
          .add("access_link", &GroupSection::access_link,
               "the access link of the group's hosts, where it differs from that of a generated platform or a graph")
          .add("host_speed", &GroupSection::host_speed,
               "speed of one core of the group's hosts, a list with one speed for each agent, or a distribution from "
               "which each is sampled; it replaces the `speed` of a generated platform or a graph")
          .only_if("processors is shared or stack reads host")
          .add(kHostPriceKey, &GroupSection::host_price,
               "price of one of the group's hosts, such as `0.4/h`; a hierarchy pays it for its members, and a bidder "
               "without stated costs charges it for the core time of a task")
          .only_if("stack reads host_price")
          .add("workload", &GroupSection::workload, "requests that each agent of the group is given")
          .add(kPerAgentKey, &GroupSection::per_agent,
               "entries that give some agents other options; a later entry wins");
  static const WithDerivedKeys keys(table, {"count"});
  return keys;
}

constexpr std::string_view kPartOfMeaning =
    "entries with the same text are one fault, which has triggered if any of them has; a run's `scenario.yaml` has it "
    "for each agent of `[leader]`";

constexpr std::string_view kAgentCountMeaning =
    "affect only this many of `agents`, sampled by the seed: a number, or a share that is rounded down";

const ParamTable& FaultSection::params() {
  static const auto table =
      Params<FaultSection>()
          .require("behaviour", &FaultSection::behaviour,
                   "name of the behaviour to inject; set its options as further keys")
          .require(
              "agents", &FaultSection::agents,
              "affected agents: `replica`, `replica[3]`, `replica[0..2]`, or a list of these; `replica[leader]` is the "
              "leader at the time `at` or `from`, or of the views in `when`, which also allows `replica[next_leader]`; "
              "`replica[stake < 1/3]` selects by stake")
          .add("count", &FaultSection::count, kAgentCountMeaning)
          .add(kPartOfKey, &FaultSection::part_of, kPartOfMeaning);
  return table;
}

const ParamTable& LinkFaultSection::params() {
  static const auto table =
      Params<LinkFaultSection>()
          .require("link", &LinkFaultSection::link, "name of the link rule to inject; set its options as further keys")
          .add("agents", &LinkFaultSection::agents,
               "affect messages to and from these agents: `replica[3]`, `host:tokyo-*`, a list of these, or "
               "`replica[leader]`, which is the leader at the time `from` or of the views in `when`; without `agents`, "
               "`between`, `senders` and `receivers`, "
               "all links are affected")
          .add("count", &LinkFaultSection::count, kAgentCountMeaning)
          .add("between", &LinkFaultSection::between,
               "affect messages between agents in different entries of this list, in both directions; `replica[rest]` "
               "stands for the members that no other entry names")
          .add("senders", &LinkFaultSection::senders, "affect messages from these agents")
          .add("receivers", &LinkFaultSection::receivers, "affect messages to these agents")
          .add("kinds", &LinkFaultSection::kinds, "affect these message kinds, such as `prepare`; all kinds if empty")
          .add("when", &LinkFaultSection::when,
               "affect the messages of one protocol step, such as `{ view: 2, phase: prepare }`, regardless of "
               "timeouts and latencies")
          .add("from", &LinkFaultSection::from,
               "affect messages that begin to leave at or after this time; `at` is another name for it")
          .add("until", &LinkFaultSection::until,
               "end time of the fault, unless `lasts` gives its length; by default `heal_at` for rules that lose "
               "messages, and otherwise the end of the "
               "run")
          .add("probability", &LinkFaultSection::probability,
               "probability that a selected message is affected, sampled independently")
          .add(kPartOfKey, &LinkFaultSection::part_of, kPartOfMeaning);
  return table;
}

const ParamTable& SwarmSection::params() {
  static const auto table =
      Params<SwarmSection>()
          .require("of", &SwarmSection::of, "agents that may be given the sampled behaviours")
          .add("victims", &SwarmSection::victims, "number of faulty agents per seed")
          .add("stake", &SwarmSection::stake,
               "largest share of a group's stake that the victims hold together; by default what its protocol "
               "tolerates")
          .add("faults", &SwarmSection::faults, "number of entries sampled from `draw` per seed")
          .require("draw", &SwarmSection::draw,
                   "faults to sample from, written as in `faults` but without `agents` for behaviours; any number or "
                   "quantity can be a range, such as `1..3`, `0%..5%` or `1ms..20ms`");
  return table;
}

const ParamTable& OutageSection::params() {
  static const auto table =
      Params<OutageSection>()
          .add("host", &OutageSection::host, "host that goes down; give either `host` or `link`")
          .add("link", &OutageSection::link, "link that goes down")
          .require("at", &OutageSection::at, "start time of the outage; `from` is another name for it")
          .add("until", &OutageSection::until,
               "end time of the outage, unless `lasts` gives its length; permanent by default");
  return table;
}

const ParamTable& OverTimeSection::params() {
  static const auto table =
      Params<OverTimeSection>()
          .require("every", &OverTimeSection::every, "length of each interval", {.least = Duration{1}})
          .add("after", &OverTimeSection::after, "warm-up time, which is excluded from the results");
  return table;
}

const ParamTable& ResultsSection::params() {
  static const auto table =
      Params<ResultsSection>()
          .add("trace", &ResultsSection::trace,
               "when `conclave run` keeps the trace; small: if it has at most 20,000 events and the run sends at "
               "most 200,000 messages, or if the run has external programs")
          .add("lists", &ResultsSection::lists,
               "short: lists in the outcome end after 100 entries; long: most end after 1,000. Totals cover all "
               "entries, and `--tables` lists them");
  return table;
}

constexpr std::string_view kPromisedChecksMeaning =
    "also run the checks that the components promise, with derived bounds; one without a case does not "
    "fail. A run stores them as a list";

constexpr const char* kExploreMeaning =
    "options of `conclave explore`, which its flags override; `conclave test` also searches a scenario that "
    "has this section, unless it is `false`";

const ParamTable& ScenarioSection::params() {
  static const auto table =
      Params<ScenarioSection>()
          .add("include", &ScenarioSection::include,
               "base scenarios, which this file overrides; maps are merged by key and agent groups by name")
          .add("title", &ScenarioSection::title, "one-line description; the file name by default")
          .add("seed", &ScenarioSection::seed, "random seed; the same seed reproduces the same run")
          .add("python", &ScenarioSection::python,
               "Python files that define protocols, checkers and other components; relative to the scenario")
          .add("python_outside_access", &ScenarioSection::python_outside_access,
               "whether Python components may change real files, and their imports, which happen for each run and "
               "each explored schedule, may use the real network and start programs; false by default")
          .only_if("python is given")
          .require("platform", &ScenarioSection::platform, "hosts and links; give exactly one kind; a star by default")
          .add("placement", &ScenarioSection::placement,
               "how groups without `hosts` take the hosts. packed: in the order of their names; spread: "
               "one from each region, rack or zone in turn")
          .add("network", &ScenarioSection::network, "network model")
          .add("crypto", &ScenarioSection::crypto, "signature scheme and its simulated cost")
          .only_if("stack reads crypto")
          .add("processors", &ScenarioSection::processors,
               "own: each agent has its own core for `handling` and signatures; shared: agents share the cores of "
               "their host, and the stated costs apply to a core of 1Gf")
          .add("executor", &ScenarioSection::executor,
               "event loop, which does not affect the results; automatic picks the fastest applicable one, and exact "
               "is the reference")
          .require("agents", &ScenarioSection::agents, "groups of agents")
          .add("messages", &ScenarioSection::messages, kMessagesMeaning)
          .add("faults", &ScenarioSection::faults,
               "faults to inject: behaviours of agents, and link rules with the keys of `link_faults`")
          .add("swarm", &ScenarioSection::swarm,
               "random faults for `conclave swarm` and `conclave run --swarm`; other runs ignore them")
          .add("outages", &ScenarioSection::outages, "periods during which a host or link is down")
          .add("heal_at", &ScenarioSection::heal_at,
               "global stabilisation time (GST): message loss ends, and liveness bounds start to apply")
          .require("stop_at", &ScenarioSection::stop_at,
                   "simulated time limit; without it, the run lasts until its checks are decided",
                   {.least = Duration{1}})
          .add("stop_early", &ScenarioSection::stop_early,
               "end the run before `stop_at` once all work and faults are over and only heartbeats remain, if all its "
               "components have the trait `idle_when_silent`")
          .only_if("stop_after_work is not given and stop_at is given")
          .add("stop_after_work", &ScenarioSection::stop_after_work,
               "end the run this long after its last unit of work has ended, even if faults last; the checkers "
               "conclude at that time instead of `stop_at`",
               {.least = std::chrono::milliseconds(1)})
          .add("results", &ScenarioSection::results, "how much of the trace and of the outcome's lists a run keeps")
          .add("strict", &ScenarioSection::strict, "fail the run if it has any warning that `expect` does not state")
          .add("over_time", &ScenarioSection::over_time,
               "time series to record: work started, completed and open per interval, and its latency")
          .add("measure", &ScenarioSection::measure,
               "the kind of work that the results under `performance` describe, such as `jobs`; needed if workloads "
               "offer several kinds")
          .add("checks", &ScenarioSection::checks,
               "checkers to run beside the promised ones; `name: {…}` sets options, also those of a promised check")
          .add("promised_checks", &ScenarioSection::promised_checks, kPromisedChecksMeaning)
          .add("expect", &ScenarioSection::expect,
               "results that `conclave test` requires; `conclave run` requires its `values`, and accepts its "
               "`warnings` and the checks that it lists as `untested`")
          .add(kExploreKey, &ScenarioSection::explore, kExploreMeaning);
  static const WithDerivedKeys keys(table, {"platform", "stop_at"});
  return keys;
}

std::vector<SectionInfo> all_sections() {
  std::vector<SectionInfo> all{{"scenario", "top-level keys of a scenario file", &ScenarioSection::params()}};
  add_sections(ScenarioSection::params(), all);
  all.push_back({"link_faults", "an entry of `faults` with the key `link`", &LinkFaultSection::params()});
  for (const ComponentInfo& component : all_components()) add_sections(*component.params, all);
  return all;
}

std::optional<CountRange> ParamType<CountRange>::read(const Value& value, Diagnostics& diagnostics) {
  const auto number = [](std::string_view text, std::uint32_t& out) {
    const auto [end, failed] = std::from_chars(text.data(), text.data() + text.size(), out);
    return failed == std::errc() && end == text.data() + text.size();
  };
  const std::string_view text = value.text;
  const std::size_t dots = text.find("..");
  CountRange range;
  const bool good = value.is_scalar() && number(text.substr(0, dots), range.least) &&
                    number(dots == text.npos ? text : text.substr(dots + 2), range.most) && range.least <= range.most;
  if (good) return range;
  params_detail::wrong_type(value, "a number such as `2`, or a range such as `0..2`", diagnostics);
  return std::nullopt;
}

std::optional<LinkEnd> ParamType<LinkEnd>::read(const Value& value, Diagnostics& diagnostics) {
  if (is_names(value)) return LinkEnd{value};
  params_detail::wrong_type(value, "agents such as `replica`, `replica[0..2]`, `host:tokyo-*`, or a list of these",
                            diagnostics);
  return std::nullopt;
}

std::optional<Selection> ParamType<Selection>::read(const Value& value, Diagnostics& diagnostics) {
  if (is_names(value)) return Selection{value};
  params_detail::wrong_type(value, "agents such as `replica`, `replica[3]`, `replica[0..2]`, or a list of these",
                            diagnostics);
  return std::nullopt;
}

}  // namespace conclave
