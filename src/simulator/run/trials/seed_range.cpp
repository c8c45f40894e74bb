#include "simulator/run/trials/seed_range.hpp"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <set>

#include "core/results/named_counts.hpp"
#include "simulator/run/trials/pooled_runs.hpp"
#include "simulator/run/trials/run_histograms.hpp"
#include "simulator/run/trials/trial.hpp"
#include "simulator/trace/results/result_path.hpp"

namespace conclave {

namespace {

struct SeedNumbers {
  decltype(SeedRun::numbers) all;
  std::vector<FigureValue> main;
  std::string histograms{};
  auto members() { return std::tie(all, main, histograms); }
};

SeedNumbers numbers_in(const nlohmann::json& results) {
  SeedNumbers numbers{{}, main_figure_values(results)};
  const std::vector<std::string> paths = number_paths(results);
  for (const std::string& path : paths)
    if (const std::optional<double> number = find_number(results, path)) numbers.all.emplace_back(path, *number);
  for (const FigureValue& figure : numbers.main)
    if (!std::ranges::binary_search(paths, figure.path)) numbers.all.emplace_back(figure.path, figure.value);

  RunHistograms histograms;
  for (const FigureValue& figure : numbers.main) histograms.add(figure.path, results, figure.path);
  numbers.histograms = histograms.text();
  return numbers;
}

}  // namespace

std::map<std::string, std::vector<double>> SeedResults::numbers() const {
  std::set<std::string> seen;
  for (const auto& [seed, run] : runs)
    for (const auto& [path, number] : run.numbers) seen.insert(path);
  const std::vector<std::string> paths(seen.begin(), seen.end());

  std::map<std::string, std::vector<double>> all;
  for (const auto& [seed, run] : runs) {
    std::vector<std::string> own;
    for (const auto& [path, number] : run.numbers) {
      all[path].push_back(number);
      own.push_back(path);
    }
    std::ranges::sort(own);
    for (const std::string& path : unlisted_zeros(paths, own)) all[path].push_back(0);
  }
  return all;
}

bool SeedResults::all_equal() const {
  const auto like_first = [this](const auto& entry) {
    const SeedRun &run = entry.second, &first = runs.begin()->second;
    return run.verdict.has_result() && run.verdict.status == first.verdict.status && run.numbers == first.numbers;
  };
  return runs.size() > 1 && std::ranges::all_of(runs, like_first);
}

SeedResults run_seed_range(const GivenScenario& given, const Overrides& first, std::uint64_t count, unsigned jobs,
                           Duration time_limit, const std::function<void(std::uint64_t)>& progress) {
  const std::uint64_t first_seed = first.seed.value();
  const ScenarioText text = given.parsed();
  const auto job = [&](std::size_t offset) {
    const Overrides overrides{.set = first.set, .seed = first_seed + offset, .swarm = first.swarm};
    const HistogramRecording recording;
    nlohmann::json results;
    TrialOptions options{.results = &results};
    options.request.detail.omit_unread();
    RunVerdict verdict = run_trial(admit_to_process(text.load(overrides)), std::move(options));
    SeedNumbers numbers = verdict.has_result() ? numbers_in(results) : SeedNumbers();
    return trial_output(std::move(verdict), std::move(numbers));
  };

  SeedResults all;
  std::uint64_t figures_offset = 0;
  run_in_pool(count, jobs, pooled_runs(job, time_limit), [&](JobResult&& ended) {
    TrialResult<SeedNumbers> trial = read_trial<SeedNumbers>(ended);
    all.runs[first_seed + ended.tag] = {std::move(trial.verdict), std::move(trial.figures.all),
                                        std::move(trial.figures.histograms)};

    const std::size_t found = trial.figures.main.size();
    if (found > all.figures.size() || (found == all.figures.size() && ended.tag < figures_offset)) {
      all.figures = std::move(trial.figures.main);
      figures_offset = ended.tag;
    }
    progress(all.runs.size());
  });
  return all;
}

}  // namespace conclave
