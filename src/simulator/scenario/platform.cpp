// `platform`: exactly one kind, of a bearable size. What a platform file holds is for the engine to judge.

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "core/text/join_text.hpp"
#include "simulator/import/datasets/round_trip_table.hpp"
#include "simulator/scenario/draft.hpp"
#include "simulator/scenario/files/named_file.hpp"

namespace conclave {

namespace {

void check_host_total(std::uint64_t groups, std::uint64_t hosts, Location at, Diagnostics& diagnostics) {
  if (groups * hosts > kHostsMax)
    diagnostics.error(at, fmt::format("{} times {} hosts are too many", groups, hosts),
                      fmt::format("expected at most {} in all", kHostsMax));
}

/// Makes the path absolute, so that the resolved scenario can be run from any folder.
void read_file(Draft& draft, std::string& file, Location at) {
  const std::filesystem::path path = find_named_file(draft.files.folder(at), file, at, draft.diagnostics);
  if (path.empty()) return;
  file = path.string();
  draft.scenario.platform = PlatformFile{path};
}

/// Takes names and round trips from a table, so that the resolved scenario needs no file.
void read_table(Draft& draft, RegionsSection& regions, const Value& written) {
  if (const Value* also = written.find("round_trips"))
    draft.diagnostics.error(also->at, "`round_trips` beside `file`", "the table has them");
  const RoundTripChoice choice{std::exchange(regions.columns, {}).value_or(GraphColumnsSection()),
                               std::exchange(regions.where, {}), regions.names};
  if (choice.columns.bandwidth || choice.columns.loss)
    draft.diagnostics.error(place_of(written, "columns"), "a table of regions has only `from`, `to` and `latency`",
                            "`platform: { graph: { file: FILE } }` also reads bandwidths and loss rates");
  const Location at = place_of(written, "file");
  const auto read = [&](std::string_view text, const TableMessages& messages) {
    RoundTripTable table = read_round_trips(text, choice);
    messages.report = std::move(table.report);
    regions.names = std::move(table.names);
    regions.round_trips = std::move(table.round_trips);
  };
  if (draft.data.read(*regions.file, at, read).empty()) return;
  regions.file.reset();
}

/// Hosts are named after their region, and patterns name hosts.
void check_place(const std::string& name, Location at, Diagnostics& diagnostics) {
  if (name.find_first_not_of(' ') != name.npos && name.find_first_of("*\n\t") == name.npos) return;
  diagnostics.error(at, fmt::format("`{}` is not a name for a region", name),
                    "a name is any text without `*` and line ends");
}

void check_region_names(const Value& names, Diagnostics& diagnostics) {
  if (names.items.empty()) diagnostics.error(names.at, "there is no region");
  for (std::size_t i = 0; i < names.items.size(); i++) {
    const Value& name = names.items[i];
    check_place(name.text, name.at, diagnostics);
    for (std::size_t j = 0; j < i; j++)
      if (names.items[j].text == name.text)
        diagnostics.error(name.at, fmt::format("there are two regions {}", name.describe()));
  }
}

/// The matrix must be square and symmetric.
void check_round_trips(const RegionsPlatform& regions, const Value& rows, Diagnostics& diagnostics) {
  const std::size_t n = regions.names.size();
  if (rows.items.size() != n)
    return diagnostics.error(rows.at, fmt::format("{} rows for {} regions", rows.items.size(), n));
  bool square = true;
  for (const Value& row : rows.items) {
    if (row.items.size() == n) continue;
    diagnostics.error(row.at, fmt::format("{} round trips in a row for {} regions", row.items.size(), n));
    square = false;
  }
  for (std::size_t i = 0; square && i < n; i++) {
    for (std::size_t j = 0; j < i; j++) {
      if (regions.round_trips[i][j] == regions.round_trips[j][i]) continue;
      diagnostics.error(rows.items[i].items[j].at,
                        fmt::format("{} from {} to {}, but {} back", text(regions.round_trips[i][j]), regions.names[i],
                                    regions.names[j], text(regions.round_trips[j][i])),
                        "the matrix must be symmetric");
    }
  }
}

/// False if entries of the lists could not be read: those are left out, so the lists' lengths mean nothing.
bool fully_read(const RegionsPlatform& regions, const Value& names, const Value& rows) {
  if (regions.names.size() != names.items.size() || regions.round_trips.size() != rows.items.size()) return false;
  for (std::size_t i = 0; i < rows.items.size(); i++)
    if (regions.round_trips[i].size() != rows.items[i].items.size()) return false;
  return true;
}

void check_region_sizes(const RegionsPlatform& regions, const Value& sizes, Diagnostics& diagnostics) {
  if (regions.sizes.size() != sizes.items.size() || regions.names.empty()) return;  // already reported
  if (regions.sizes.size() != regions.names.size())
    return diagnostics.error(sizes.at, fmt::format("{} sizes for {} regions", sizes.items.size(), regions.names.size()),
                             fmt::format("expected one for each of: {}", join_text(regions.names, ", ")));
  std::uint64_t total = 0;
  for (std::size_t i = 0; i < regions.sizes.size(); i++) {
    total += regions.sizes[i];
    if (regions.sizes[i] == 0)
      diagnostics.error(sizes.items[i].at, fmt::format("the region `{}` has no hosts", regions.names[i]),
                        "expected 1 or more");
  }
  if (total > kHostsMax)
    diagnostics.error(sizes.at, fmt::format("{} hosts are too many", total),
                      fmt::format("expected at most {} in all", kHostsMax));
}

void check_regions(const RegionsPlatform& regions, const Value& written, Diagnostics& diagnostics) {
  if (regions.sizes.empty()) {
    check_host_total(regions.names.size(), regions.hosts, written.at, diagnostics);
  } else {
    check_region_sizes(regions, *written.find("sizes"), diagnostics);
  }
  const Value* names = written.find("names");
  const Value* rows = written.find("round_trips");
  if (const Value* file = written.find("file")) {
    if (names) return check_region_names(*names, diagnostics);
    for (const std::string& name : regions.names) check_place(name, file->at, diagnostics);
    return;
  }
  for (const char* key : {"columns", "where"})
    if (const Value* given = written.find(key))
      diagnostics.error(given->at, fmt::format("`{}` has no effect here", key), "it applies only to `file`");
  for (const char* key : {"names", "round_trips"})
    if (!written.find(key))
      diagnostics.error(written.at, fmt::format("missing key `{}`", key), "or give a `file` that has both");
  if (!names || !rows || !fully_read(regions, *names, *rows)) return;  // already reported
  check_region_names(*names, diagnostics);
  check_round_trips(regions, *rows, diagnostics);
}

/// Kinds of platform among the keys of the section, in the order of the file.
std::vector<const Value::Entry*> kinds_given(const Value& written) {
  const std::vector<std::string> kinds = PlatformSection::params().names();
  std::vector<const Value::Entry*> given;
  for (const Value::Entry& entry : written.entries)
    if (std::find(kinds.begin(), kinds.end(), entry.key) != kinds.end()) given.push_back(&entry);
  return given;
}

}  // namespace

void check_spread(const StarPlatform& star, const Value& written, Diagnostics& diagnostics) {
  if (star.hosts == 0 || star.spread <= (kLongestDuration - star.latency) / star.hosts) return;
  diagnostics.error(place_of(written, "spread"),
                    fmt::format("{} more for each of {} hosts is too long", text(star.spread), star.hosts));
}

void read_platform(Draft& draft) {
  const Value* written = draft.document.find("platform");
  if (!written || !written->is_map()) return;
  const std::vector<const Value::Entry*> given = kinds_given(*written);
  const bool misspelt = written->entries.size() > given.size();  // already reported
  if (given.empty() && !misspelt)
    return draft.diagnostics.error(written->at, "no platform is given",
                                   "expected one of: file, star, regions, cluster, graph");
  if (given.size() > 1)
    return draft.diagnostics.error(given[1]->at, fmt::format("`{}` beside `{}`", given[1]->key, given[0]->key),
                                   "a platform is exactly one of: file, star, regions, cluster, graph");
  if (given.empty()) return;

  PlatformSection& platform = draft.section.platform;
  const Value& kind = given[0]->value;
  if (platform.file) read_file(draft, *platform.file, kind.at);
  if (platform.graph) draft.graphs.read_platform(*platform.graph, kind, draft);
  if (platform.star) {
    check_spread(*platform.star, kind, draft.diagnostics);
    draft.scenario.platform = *platform.star;
  }
  if (platform.regions && (kind.is_map() || kind.kind == Value::Kind::null)) {  // anything else has been reported
    if (platform.regions->file) read_table(draft, *platform.regions, kind);
    check_regions(*platform.regions, kind, draft.diagnostics);
    draft.scenario.platform = static_cast<const RegionsPlatform&>(*platform.regions);
  }
  if (platform.cluster) {
    check_host_total(platform.cluster->racks, platform.cluster->hosts, kind.at, draft.diagnostics);
    draft.scenario.platform = *platform.cluster;
  }
}

void check_network(Draft& draft) {
  const NetworkSection& network = draft.section.network;
  if (!network.tcp() || network.model != NetworkModel::flow) return;
  draft.diagnostics.error(place_of(*draft.document.find("network"), "transport"),
                          "`transport: tcp` beside `model: flow`", "flows have no transport: leave one of the two out");
}

}  // namespace conclave
