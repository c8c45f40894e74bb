#include "simulator/scenario/files/graph_files.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "core/groups/group_stack.hpp"
#include "core/text/natural_order.hpp"
#include "simulator/scenario/draft.hpp"
#include "simulator/scenario/files/named_file.hpp"

namespace conclave {

namespace {

/// The agents of the groups that join the overlay of `group`.
std::uint64_t joining_agents(const Value& groups, const std::string& group) {
  std::uint64_t agents = 0;
  for (const Value& other : groups.items) {
    const Value* overlay = other.find("overlay");
    const Value* join = overlay ? overlay->find("join") : nullptr;
    if (join && join->text == group) agents += option_in<std::uint32_t>(&other, "count").value_or(0);
  }
  return agents;
}

}  // namespace

const ParamTable& GraphColumnsSection::params() {
  static const auto table =
      Params<GraphColumnsSection>()
          .add("from", &GraphColumnsSection::from, "column of an edge's first node: its title, or its number from 1")
          .add("to", &GraphColumnsSection::to, "column of an edge's second node")
          .add("latency", &GraphColumnsSection::latency,
               "column of a platform's latencies; a unit may follow in brackets, as in `weight (us)`")
          .add("bandwidth", &GraphColumnsSection::bandwidth, "column of a platform's bandwidths, as in `4 (Mbps)`")
          .add("loss", &GraphColumnsSection::loss,
               "column of a platform's loss rates, as in `drops (%)`; `none` ignores them");
  return table;
}

const ParamTable& GraphSection::params() {
  static const auto table =
      Params<GraphSection>()
          .require("file", &GraphSection::file,
                   "edge list, Matrix Market, GraphML or GML file, relative to the scenario")
          .add("columns", &GraphSection::columns, "the columns to read, if their titles are not recognised")
          .add("where", &GraphSection::where, "only the rows with these values are edges, as in `{ kind: fibre }`")
          .add("latency", &GraphSection::latency, "one-way latency of edges that have none in the file")
          .add("latency_per_km", &GraphSection::latency_per_km,
               "replaces `latency` by the great-circle distance times this, if both nodes have coordinates; 5us in "
               "fibre",
               {.most = std::chrono::seconds(1)})
          .add("edge_bandwidth", &GraphSection::edge_bandwidth,
               "bandwidth of edges that have none in the file, in each direction", {.least = Bandwidth{8}})
          .add("bandwidth", &GraphSection::bandwidth, "bandwidth of each host's access link, which all its edges share",
               {.least = Bandwidth{8}})
          .only_if("upload is not given or download is not given")
          .add("upload", &GraphSection::upload, "replaces `bandwidth` from a host", {.least = Bandwidth{8}})
          .add("download", &GraphSection::download, "replaces `bandwidth` towards a host", {.least = Bandwidth{8}})
          .add("speed", &GraphSection::speed, "speed of one core", {.least = ComputeSpeed{1}})
          .only_if("processors is shared or stack reads host")
          .add("cores", &GraphSection::cores, "cores per host", {.least = 1, .most = 4096})
          .only_if("processors is shared or stack reads host");
  return table;
}

const NamedGraph* GraphFiles::read(const Value& name, const GraphColumns& columns, const RowFilter& where,
                                   Draft& draft) {
  const std::filesystem::path path = draft.data.find(name.text, name.at);
  if (path.empty()) return nullptr;

  const std::string key =
      fmt::format("{}\n{}\n{}\n{}", path.string(), columns.from.value_or(""), columns.to.value_or(""),
                  params_detail::inline_text(ParamType<RowFilter>::write(where)));
  if (const auto known = graphs_.find(key); known != graphs_.end()) return &known->second;

  const NamedGraph* graph = nullptr;
  draft.data.guard(name.text, name.at, [&] {
    graph = &graphs_.emplace(key, NamedGraph{path, read_graph(text_of_file(path), columns, where)}).first->second;
  });
  return graph;
}

void GraphFiles::read_platform(GraphSection& section, const Value& written, Draft& draft) {
  const Value* name = written.find("file");
  const GraphColumns columns = section.columns.value_or(GraphColumnsSection{});
  const NamedGraph* file = name && name->is_scalar() ? read(*name, columns, section.where, draft) : nullptr;
  if (!file) return;

  draft.data.guard(name->text, name->at, [&] {
    if (file->graph.nodes.size() > kHostsMax)
      throw TableError(fmt::format("the graph has more than {} nodes, the limit for a platform", kHostsMax));
    GraphLinks links =
        graph_links(file->graph, columns, {section.latency, section.edge_bandwidth, section.latency_per_km});
    draft.data.add_report(name->text, links.report);

    section.file = file->path.string();
    platform_ = std::make_shared<PlatformGraph>(PlatformGraph{section, {}, std::move(links.links)});
    for (const GraphNode& node : file->graph.nodes) platform_->hosts.push_back(node.label);
    draft.scenario.platform = PlatformFile{file->path, platform_};
  });
}

bool GraphFiles::place_members(const GraphFile& graph, const EdgeList& list, const Overlay& overlay) {
  if (!platform_) return false;
  const std::vector<std::string>& hosts = platform_->hosts;
  std::map<AgentId, std::uint32_t> placed;
  for (std::size_t node = 0; node < graph.nodes.size(); node++) {
    const auto host = std::lower_bound(hosts.begin(), hosts.end(), graph.nodes[node].label, natural_before);
    if (host == hosts.end() || *host != graph.nodes[node].label) return false;
    placed[overlay.member(list.ranks[node])] = static_cast<std::uint32_t>(host - hosts.begin());
  }

  platform_->host_of_agent.merge(placed);
  return true;
}

Value with_count_of_graph(Value entry, Draft& draft) {
  const Value* overlay = entry.find("overlay");
  const Value* name = overlay ? overlay->find("file") : nullptr;
  const Value* group = entry.find("group");
  if (entry.find("count") || !name || !name->is_scalar() || !group) return entry;

  GraphColumnsSection columns;
  Diagnostics reported_later;
  if (const Value* written = overlay->find("columns"))
    GraphColumnsSection::params().read(*written, &columns, reported_later);
  const Value* filter = overlay->find("where");
  const auto where = filter ? ParamType<RowFilter>::read(*filter, reported_later) : std::nullopt;
  const NamedGraph* file = draft.graphs.read(*name, columns, where.value_or(RowFilter()), draft);

  const std::uint64_t count =
      file ? group_size_for(file->graph, group->text, joining_agents(*draft.document.find("agents"), group->text)) : 0;
  if (file && count == 0)
    draft.diagnostics.error(name->at,
                            fmt::format("{}: the graph has no node for the group `{}`", name->text, group->text),
                            "give the group a `count`");

  // After an error, any size keeps `count` from being reported as missing too.
  entry.set("count", Value::scalar(std::to_string(std::max<std::uint64_t>(count, 1)), false, name->at));
  return entry;
}

}  // namespace conclave
