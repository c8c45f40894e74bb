#include "simulator/run/trials/run_histograms.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>
#include <nlohmann/json.hpp>
#include <optional>
#include <utility>

#include "core/text/json.hpp"
#include "simulator/trace/results/result_path.hpp"

namespace conclave {

namespace {

/// Returns 99 for `p99` and 50 for `median`. The maximum, `p100`, is no percentile that more units would settle.
std::optional<std::uint64_t> percent_named(std::string_view word) {
  if (word == "median") return 50;
  if (!word.starts_with('p')) return std::nullopt;

  std::uint64_t percent = 0;
  const auto [end, error] = std::from_chars(word.data() + 1, word.data() + word.size(), percent);
  if (error != std::errc() || end != word.data() + word.size() || percent == 0 || percent > 99) return std::nullopt;
  return percent;
}

std::string histogram_of_summary(const nlohmann::json& results, const std::string& summary) {
  const std::optional<nlohmann::json> text = find_result(results, summary + "." + std::string(kHistogramKey));
  return text && text->is_string() ? text->get<std::string>() : std::string();
}

std::string histogram_of_list(const nlohmann::json& results, const std::string& list) {
  constexpr double kLongestNs = 4e18;
  if (!list.ends_with("_ns") && !list.ends_with("_ns[]")) return {};

  HistogramBuilder builder;
  for (const std::optional<double>& value : find_series(results, list)) {
    if (!value) continue;
    if (std::abs(*value) > kLongestNs) return {};
    builder.add(std::llround(*value));
  }
  return histogram_text(std::move(builder).finish());
}

}  // namespace

void RunHistograms::add(const std::string& name, const nlohmann::json& results, const std::string& path,
                        double unit_ns) {
  const bool is_function = path.ends_with(')');
  const std::size_t split = is_function ? path.find('(') : path.rfind('.');
  if (split == std::string::npos) return;
  const std::string before = path.substr(0, split), after = path.substr(split + 1);
  const std::optional<std::uint64_t> percent = percent_named(is_function ? before : after);
  if (!percent) return;

  std::string histogram = is_function ? histogram_of_list(results, after.substr(0, after.size() - 1))
                                      : histogram_of_summary(results, before);
  if (histogram.empty()) return;
  const std::size_t position = positions_.try_emplace(std::move(histogram), positions_.size()).first->second;
  percentiles_[name] = {*percent, unit_ns, position};
}

std::string RunHistograms::text() const {
  if (percentiles_.empty()) return {};
  std::vector<std::string> histograms(positions_.size());
  for (const auto& [histogram, position] : positions_) histograms[position] = histogram;
  return json_line(nlohmann::json{{"histograms", histograms}, {"percentiles", percentiles_}});
}

std::map<std::string, PercentileSample> percentile_samples(const std::string& text) {
  std::map<std::string, PercentileSample> samples;
  if (text.empty()) return samples;
  const auto stored = parse_json<nlohmann::json>(text);

  std::vector<std::shared_ptr<const SampleHistogram>> histograms;
  for (const nlohmann::json& each : stored.at("histograms"))
    histograms.push_back(std::make_shared<const SampleHistogram>(parse_histogram(each.get<std::string>())));

  for (const auto& [name, entry] : stored.at("percentiles").items()) {
    const auto [percent, unit_ns, position] = entry.get<std::tuple<std::uint64_t, double, std::size_t>>();
    if (percent > 0 && percent < 100 && position < histograms.size() && !histograms[position]->empty())
      samples[name] = {percent, unit_ns, histograms[position]};
  }
  return samples;
}

bool takes_latency_percentile(std::string_view path) {
  constexpr std::array<std::string_view, 6> kKeys{"p50", "p90", "p95", "p99", "median", "latency_median_ns"};
  if (path.find("_ns") == path.npos && path.find("latency") == path.npos) return false;

  for (std::size_t from = 0; from < path.size();) {
    const std::size_t until = std::min(path.find_first_of(" .()+-*/^,", from), path.size());
    const std::string_view word = path.substr(from, until - from), rest = path.substr(until);
    const bool is_last_key = from > 0 && path[from - 1] == '.' && !rest.starts_with('.');
    if (rest.starts_with('(') && percent_named(word)) return true;
    if (is_last_key && std::ranges::count(kKeys, word) > 0) return true;
    from = until + 1;
  }
  return false;
}

}  // namespace conclave
