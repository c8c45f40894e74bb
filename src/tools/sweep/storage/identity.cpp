#include "tools/sweep/storage/identity.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>

#include "core/hash.hpp"
#include "simulator/scenario/document/yaml.hpp"
#include "tools/sweep/storage/named_inputs.hpp"

namespace conclave {

namespace {

std::string hash_of(const std::string& text) {
  return hash128(text).text();
}

}  // namespace

std::string Provenance::campaign() const {
  return hash_of(fmt::format("{}\n{}\n{}\n", program, content, metrics));
}

std::optional<std::uint64_t> stated_first_seed(const Sweep& sweep, const Value& document) {
  if (sweep.seed) return sweep.seed;
  const Value* seed = document.find(kSeedPath);
  return seed ? read_seed(seed->text) : std::nullopt;
}

std::string file_hashes_of(std::vector<InputFile> files) {
  // YAML files count by what they say, which is in the document. Names instead of paths let a project be moved.
  std::erase_if(files, [](const InputFile& file) { return file.kind == InputKind::yaml; });
  std::stable_sort(files.begin(), files.end(), [](const InputFile& a, const InputFile& b) { return a.name < b.name; });

  std::string hashes;
  for (const InputFile& file : files) hashes += fmt::format("{} {}\n", file.name, file.hash);
  return hashes;
}

std::string content_hash(const Sweep& sweep, const Value& document, const std::string& file_hashes,
                         std::uint64_t first_seed) {
  std::string content = write_yaml(document) + "\n" + file_hashes;
  for (const std::string& setting : sweep.fixed) content += setting + "\n";
  if (sweep.hold) {  // A run depends on the options that its reference point derives with its first seed.
    std::set<std::string> references;
    for (const std::size_t point : sweep.hold->references) references.insert(sweep.points[point].key());
    content += fmt::format("hold {}\n{}\n", sweep.hold->condition, first_seed);
    for (const std::string& reference : references) content += reference + "\n\n";
  }
  return hash_of(content + variants_text(sweep.variants));
}

Provenance provenance_of(const Sweep& sweep, const Value& document, const std::string& file_hashes,
                         std::uint64_t first_seed) {
  std::string metrics;
  for (const MetricSpec& metric : sweep.metrics)
    if (!metric.optional) metrics += fmt::format("{}\n{}\n{}\n", metric.name, metric.path, metric.unit);
  return {.version = CONCLAVE_VERSION,
          .program = hash_of_file("/proc/self/exe"),
          .scenario = sweep.scenario.string(),
          .content = content_hash(sweep, document, file_hashes, first_seed),
          .metrics = hash_of(metrics),
          .first_seed = first_seed};
}

std::string content_of_revision_1(const Sweep& sweep, const Value& document, std::uint64_t first_seed) {
  std::set<std::string> texts, settings(sweep.fixed.begin(), sweep.fixed.end());
  for (const char* section : {"platform", "agents"})
    if (const Value* written = document.find(section)) collect_texts(*written, texts);
  for (const Point& point : sweep.points)
    for (std::string& setting : point.settings()) settings.insert(std::move(setting));
  for (const std::string& setting : settings) {
    const std::string value = setting.substr(setting.find('=') + 1);
    if (value.find_first_not_of("0123456789.") == std::string::npos) continue;
    Diagnostics ignored;
    if (const auto written = parse_yaml(value, ignored)) collect_texts(*written, texts);
  }
  std::string hashes;
  for (const std::string& text : texts)
    if (const std::filesystem::path file = file_named(text, sweep.scenario.parent_path()); !file.empty())
      hashes += fmt::format("{} {}\n", text, hash_of(*read_input(file).text));
  return content_hash(sweep, document, hashes, first_seed);
}

std::string run_key(const Provenance& provenance, const Point& point, std::uint64_t seed) {
  // Sorted, so that the order in which the sweep file names parameters does not matter.
  std::vector<std::string> settings = point.settings();
  std::sort(settings.begin(), settings.end());
  std::string text = provenance.campaign() + "\n";
  for (const std::string& setting : settings) text += setting + "\n";
  return hash_of(text + fmt::format("{}\n", seed));
}

std::string results_key(Provenance provenance, const Point& point, std::uint64_t seed) {
  provenance.metrics.clear();
  return run_key(provenance, point, seed);
}

std::string resolved_key(const Provenance& provenance, const Value& resolved, const std::string& file_hashes) {
  Value scenario = resolved;
  std::erase_if(scenario.entries, [](const Value::Entry& entry) { return entry.key == "title"; });
  return hash_of(
      fmt::format("{}\n{}\n{}\n{}", provenance.program, provenance.metrics, write_yaml(scenario), file_hashes));
}

}  // namespace conclave
