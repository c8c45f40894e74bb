#include "simulator/scenario/groups/overlay_section.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "core/containers/plane_grid.hpp"
#include "core/groups/geography.hpp"
#include "core/text/wording.hpp"
#include "simulator/import/graphs/edge_list.hpp"
#include "simulator/import/tables/sheet_cell.hpp"
#include "simulator/scenario/draft.hpp"
#include "simulator/scenario/overlay_generators.hpp"

namespace conclave {

namespace {

constexpr std::string_view kOverlayKinds = "random_regular, k_out, small_world, scale_free, within, file, join";

void check_overlay_kind(const Value& written, Diagnostics& diagnostics) {
  const Value::Entry* kind = nullptr;
  for (const Value::Entry& entry : written.entries) {
    if (entry.key == "seed" || entry.key == "columns" || entry.key == "where") continue;
    if (kind)
      return diagnostics.error(entry.at, fmt::format("`{}` beside `{}`", entry.key, kind->key),
                               fmt::format("an overlay is exactly one of: {}", kOverlayKinds));
    kind = &entry;
  }
  if (!kind)
    return diagnostics.error(written.at, "no overlay is given", fmt::format("expected one of: {}", kOverlayKinds));

  if (const Value* seed = written.find("seed"); seed && (kind->key == "file" || kind->key == "join"))
    diagnostics.error(seed->at, fmt::format("`seed` beside `{}`", kind->key), "only a generated graph has a seed");
  if (const Value* seed = written.find("seed"); seed && kind->key == "within")
    diagnostics.error(seed->at, "`seed` beside `within`", "the graph follows from the agents' places");
  if (const Value* where = written.find("where"); where && kind->key != "file")
    diagnostics.error(where->at, fmt::format("`where` beside `{}`", kind->key), "only a file has rows");
  const Value* columns = written.find("columns");
  if (columns && kind->key != "file")
    diagnostics.error(columns->at, fmt::format("`columns` beside `{}`", kind->key), "only a file has columns");
  for (const char* key : {"latency", "bandwidth", "loss"})
    if (const Value* column = columns ? columns->find(key) : nullptr)
      diagnostics.error(column->at, fmt::format("an overlay has no {}", key),
                        "name this column in `platform: { graph: { file: FILE, columns: … } }`");
}

/// Returns the edges of the unit disk graph. It stops soon after `most` edges.
std::vector<OverlayEdge> edges_within(const Roster& roster, const std::vector<AgentRange>& groups, double range,
                                      std::uint64_t seed, std::uint64_t most = UINT64_MAX) {
  std::vector<Point2> places;
  for (const AgentRange group : groups)
    for (const AgentId id : group) places.push_back(planned_track(roster, id, seed).at(kStartOfRun));

  PlaneGrid grid(places.size(), range);
  std::vector<OverlayEdge> edges;
  for (std::uint32_t from = 0; from < places.size() && edges.size() <= most; from++) {
    grid.each_near(places[from], range, [&](std::uint32_t to) {
      if (places[from].squared_distance(places[to]) <= range * range) edges.push_back({from, to});
    });
    grid.put(from, places[from]);
  }
  return edges;
}

/// Builds the overlay that one group declares.
class OverlayBuilder {
 public:
  OverlayBuilder(Draft& draft, const GroupSection& owner) : draft_(draft), owner_(owner), section_(*owner.overlay) {
    for (const GroupSection& group : draft.scenario.groups) {
      if (&group != &owner && !(group.overlay && group.overlay->join == owner.name)) continue;
      groups_.push_back(draft.scenario.roster.find(group.name)->agents);
      members_ += group.count;
    }
  }

  /// Returns the overlay, or null after an error.
  std::shared_ptr<const Overlay> build() {
    if (section_.file) return read_file();
    if (section_.within) return connect_within(section_.within->value);
    if (!check_generator()) return nullptr;

    Overlay::Generator generate = [section = owner_.overlay, members = members_,
                                   name = "overlay " + owner_.name](std::uint64_t seed) {
      const Stream stream(seed, name);
      if (section->random_regular) return random_regular_edges(members, section->random_regular->degree, stream);
      if (section->k_out) return k_out_edges(members, section->k_out->k, stream);
      if (section->scale_free) return scale_free_edges(members, section->scale_free->links, stream);
      const SmallWorldSection ring = section->small_world.value_or(SmallWorldSection{});
      return small_world_edges(members, ring.degree, ring.rewire, stream);
    };

    if (section_.seed) return std::make_shared<const Overlay>(owner_.name, groups_, generate(*section_.seed));
    return std::make_shared<const Overlay>(owner_.name, groups_, std::move(generate), draft_.section.seed);
  }

 private:
  bool reject(std::string_view kind, std::string_view key, std::string message, std::string hint) {
    draft_.diagnostics.error(place_of(*section_.written.find(kind), key), std::move(message), std::move(hint));
    return false;
  }

  /// `ends` is the number of edge ends that each member adds per unit of `value`.
  bool check_size(std::string_view kind, std::string_view key, std::uint32_t value, std::uint32_t ends) {
    if (value >= members_)
      return reject(kind, key, fmt::format("`{}: {}` is impossible in an overlay of {}", key, value, size_text()),
                    members_ == 1 ? "an overlay needs at least 2 members"
                                  : fmt::format("expected at most {}, the number of other members", members_ - 1));

    const std::uint64_t edges = std::uint64_t{members_} * value * ends / 2;
    return edges <= kOverlayEdgesMax ||
           reject(kind, key, fmt::format("`{}: {}` gives {} edges among {}", key, value, edges, size_text()),
                  fmt::format("expected at most {} edges", kOverlayEdgesMax));
  }

  bool check_generator() {
    if (section_.k_out) return check_size("k_out", "k", section_.k_out->k, 2);
    if (section_.scale_free) return check_size("scale_free", "links", section_.scale_free->links, 2);
    if (section_.small_world) {
      const std::uint32_t degree = section_.small_world->degree;
      if (!check_size("small_world", "degree", degree, 1)) return false;
      return degree % 2 == 0 || reject("small_world", "degree", fmt::format("`degree: {}` is odd", degree),
                                       "expected an even degree: half of the neighbours are on each side of the ring");
    }

    const std::uint32_t degree = section_.random_regular.value_or(RandomRegularSection{}).degree;
    if (!check_size("random_regular", "degree", degree, 1)) return false;
    return degree % 2 == 0 || members_ % 2 == 0 ||
           reject("random_regular", "degree",
                  fmt::format("`degree: {}` is impossible in an overlay of {}", degree, size_text()),
                  fmt::format("each edge has two ends, so the degree or the number of members must be even; try {}",
                              degree + 1));
  }

  std::string size_text() const { return fmt::format("{} member{}", members_, members_ == 1 ? "" : "s"); }

  std::shared_ptr<const Overlay> connect_within(double range) {
    const Roster& roster = draft_.scenario.roster;
    if (!draft_.diagnostics.empty()) return nullptr;  // the places may not have been read

    const Location at = place_of(section_.written, "within");
    for (const AgentRange group : groups_) {
      const GroupPlaces* places = places_of(roster, group.first);
      if (places && places->motion == GroupPlaces::Motion::fixed) continue;
      draft_.diagnostics.error(
          at,
          fmt::format("the agents of `{}` {}", roster.group_of(group.first).name, places ? "move" : "have no `places`"),
          "an overlay needs fixed places; `network.range` limits who hears a moving agent");
      return nullptr;
    }

    if (edges_within(roster, groups_, range, draft_.section.seed, kOverlayEdgesMax).size() > kOverlayEdgesMax) {
      draft_.diagnostics.error(at, fmt::format("`within: {}` gives more than {} edges", range, kOverlayEdgesMax));
      return nullptr;
    }

    const auto generate = [roster, groups = groups_, range](std::uint64_t seed) {
      return edges_within(roster, groups, range, seed);
    };
    return std::make_shared<const Overlay>(owner_.name, groups_, generate, draft_.section.seed);
  }

  std::shared_ptr<const Overlay> read_file() {
    const Value& name = *section_.written.find("file");
    const NamedGraph* file =
        draft_.graphs.read(name, section_.columns.value_or(GraphColumnsSection{}), section_.where, draft_);
    if (!file) return nullptr;

    // The resolved scenario must be usable from any folder.
    const auto position = static_cast<std::size_t>(&owner_ - draft_.scenario.groups.data());
    draft_.section.agents.written.items[position].find("overlay")->set("file",
                                                                       Value::scalar(file->path.string(), true));

    std::shared_ptr<const Overlay> overlay;
    draft_.data.guard(name.text, name.at, [&] {
      EdgeList list = overlay_edges(file->graph, draft_.scenario.roster, groups_);
      overlay = std::make_shared<const Overlay>(owner_.name, groups_, list.edges);
      const bool placed = draft_.graphs.place_members(file->graph, list, *overlay);
      add_notes(name.text, file->graph, list.renumbered ? overlay.get() : nullptr, placed, list.report);
      draft_.data.add_report(name.text, list.report);
    });
    return overlay;
  }

  void add_notes(const std::string& name, const GraphFile& graph, const Overlay* renumbered, bool placed,
                 FileReport& report) const {
    const Roster& roster = draft_.scenario.roster;
    if (renumbered)
      report.notes.push_back(fmt::format("the nodes become agents in sorted order, from `{}` as {} to `{}` as {}",
                                         graph.nodes.front().label, roster.name(renumbered->member(0)),
                                         graph.nodes.back().label, roster.name(renumbered->member(members_ - 1))));

    const EdgeTable& table = graph.table;
    std::vector<std::string> unused;
    for (std::size_t i = 0; i < std::max(table.header.width(), table.rows[0].width()); i++) {
      if (i == table.ends[0] || i == table.ends[1]) continue;
      if (std::ranges::count(table.report.columns, table.header.title(i), &FileReport::Column::title) > 0) continue;
      report.unused.push_back(table.header.title(i));
      if (!placed && !table.header.cell(i).empty() && scan_number(table.rows[0].cell(i)))
        unused.push_back(table.header.cells[i]);
    }

    if (!unused.empty())
      report.notes.push_back(fmt::format(
          "an overlay does not use the column{} {}; `platform: {{ graph: {{ file: {} }} }}` reads latencies "
          "and bandwidths",
          unused.size() > 1 ? "s" : "", listed_names(unused), name));
  }

  Draft& draft_;
  const GroupSection& owner_;
  const OverlaySection& section_;
  std::vector<AgentRange> groups_;
  std::uint32_t members_ = 0;
};

/// False if the group joins something that is not a declared overlay.
bool check_join(const GroupSection& group, Draft& draft) {
  const Value& joined = *group.overlay->written.find("join");
  std::vector<std::string> owners;
  for (const GroupSection& other : draft.scenario.groups)
    if (other.overlay && !other.overlay->join) owners.push_back(other.name);
  if (contains(owners, joined.text)) return true;

  const bool exists = draft.scenario.roster.find(joined.text) != nullptr;
  draft.diagnostics.error(joined.at,
                          exists ? fmt::format("the group `{}` declares no overlay graph", joined.text)
                                 : fmt::format("unknown group `{}`", joined.text),
                          owners.empty()
                              ? "one group must declare the graph, such as `overlay: { random_regular: { degree: 8 } }`"
                              : suggestion(joined.text, owners));
  return false;
}

void warn_if_disconnected(const Overlay& overlay, Scenario& scenario) {
  const std::vector<std::uint32_t> components = overlay.components();
  std::vector<std::uint32_t> sizes(overlay.size());
  for (const std::uint32_t component : components) sizes[component]++;
  const auto largest = std::max_element(sizes.begin(), sizes.end());
  if (*largest == overlay.size()) return;

  const auto inside = static_cast<std::uint32_t>(largest - sizes.begin());
  const auto outside = std::find_if(components.begin(), components.end(), [&](auto each) { return each != inside; });
  scenario.advisories.warnings.push_back(
      {"disconnected_overlay",
       fmt::format("the overlay of `{}` is disconnected: it has {} components, and the largest holds {} of {}; for "
                   "example, there is no path from {} to {}",
                   overlay.name(),
                   std::count_if(sizes.begin(), sizes.end(), [](std::uint32_t size) { return size > 0; }), *largest,
                   counted(overlay.size(), "member"), scenario.roster.name(overlay.member(inside)),
                   scenario.roster.name(overlay.member(*outside))),
       {{"overlay", overlay.name()}, {"largest", *largest}, {"members", overlay.size()}}});
}

}  // namespace

const ParamTable& RandomRegularSection::params() {
  static const auto table = Params<RandomRegularSection>().require("degree", &RandomRegularSection::degree,
                                                                   "neighbours of each member", {.least = 1});
  return table;
}

const ParamTable& KOutSection::params() {
  static const auto table = Params<KOutSection>().require(
      "k", &KOutSection::k, "connections that each member opens; the mean degree is about twice this", {.least = 1});
  return table;
}

const ParamTable& SmallWorldSection::params() {
  static const auto table =
      Params<SmallWorldSection>()
          .require("degree", &SmallWorldSection::degree, "neighbours of each member in the ring; must be even",
                   {.least = 2})
          .add("rewire", &SmallWorldSection::rewire, "probability that an edge of the ring moves to a random member");
  return table;
}

const ParamTable& ScaleFreeSection::params() {
  static const auto table = Params<ScaleFreeSection>().require(
      "links", &ScaleFreeSection::links,
      "connections that each member opens to earlier members; the mean degree is about twice this", {.least = 1});
  return table;
}

const ParamTable& OverlaySection::params() {
  static const auto table =
      Params<OverlaySection>()
          .add("random_regular", &OverlaySection::random_regular, "random graph in which all degrees are equal")
          .add("k_out", &OverlaySection::k_out, "each member connects to k random others")
          .add("small_world", &OverlaySection::small_world, "Watts-Strogatz graph: a ring with random shortcuts")
          .add("scale_free", &OverlaySection::scale_free, "Barabási-Albert graph: preferential attachment creates hubs")
          .add("within", &OverlaySection::within, "connects members whose fixed `places` are at most this far apart")
          .add("file", &OverlaySection::file,
               "edge list, Matrix Market, GraphML or GML file, relative to the scenario; the group's `count` may be "
               "omitted")
          .add("columns", &OverlaySection::columns, "the columns of `file` to read, if their titles are not recognised")
          .add("where", &OverlaySection::where, "only the rows of `file` with these values are edges")
          .add("join", &OverlaySection::join, "group whose overlay also includes the agents of this group")
          .add("seed", &OverlaySection::seed, "seed of a generated graph; the seed of the run by default");
  return table;
}

std::optional<std::shared_ptr<const OverlaySection>> ParamType<std::shared_ptr<const OverlaySection>>::read(
    const Value& value, Diagnostics& diagnostics) {
  auto section = std::make_shared<OverlaySection>();
  if (!value.is_map()) {
    params_detail::wrong_type(value, "an overlay, such as `{ random_regular: { degree: 8 } }`", diagnostics);
    return section;
  }

  // Diagnostics ignores an error that it already has, so its count would not show whether this section is valid.
  Diagnostics found;
  OverlaySection::params().read(value, section.get(), found);
  if (found.empty()) check_overlay_kind(value, found);
  if (found.empty()) section->written = value;
  for (const Diagnostic& error : found.all()) diagnostics.error(error.at, error.message, error.hint);
  return section;
}

void read_overlays(Draft& draft) {
  if (!draft.roster_complete) return;
  const std::vector<GroupSection>& groups = draft.scenario.groups;
  bool valid = true;
  for (const GroupSection& group : groups)
    if (group.overlay && (!group.overlay->written.is_map() || (group.overlay->join && !check_join(group, draft))))
      valid = false;

  std::vector<std::shared_ptr<const Overlay>> overlays;
  for (const GroupSection& group : groups)
    if (valid && group.overlay && !group.overlay->join) overlays.push_back(OverlayBuilder(draft, group).build());
  if (!valid || std::find(overlays.begin(), overlays.end(), nullptr) != overlays.end()) {
    draft.checks_of_components.clear();  // they would report that the overlay is missing
    return;
  }

  for (const std::shared_ptr<const Overlay>& overlay : overlays) warn_if_disconnected(*overlay, draft.scenario);
  if (!overlays.empty()) draft.scenario.roster.set_overlays(std::make_shared<const Overlays>(std::move(overlays)));
}

}  // namespace conclave
