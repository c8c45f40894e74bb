// Names of values within the results of a run, the JSON object of `conclave run --json`.
//
//   metrics.latency_ns.p50                           a value by its keys
//   outcome.consensus.rounds[0].view                 an entry of a list
//   median(outcome.consensus.rounds[].latency_ns)    one number of all entries: mean, median, min, max, sum, count,
//                                                    stddev, pNN
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace conclave {

/// The value of that name; nothing if there is none, or if no entry of a list has one. A `count` is always there.
/// The `sum` of an empty list is 0, and so is a known name that a map of counts leaves out
/// (core/results/named_counts.hpp). No value is computed from a shortened list (core/results/result_detail.hpp): the
/// result is nothing, also for `count`.
std::optional<nlohmann::json> find_result(const nlohmann::json& results, std::string_view path);

/// The same as a number; true counts as 1.
std::optional<double> find_number(const nlohmann::json& results, std::string_view path);

/// The numbers of a list, `outcome.consensus.rounds[].latency_ns`: nothing for an entry that has none. Empty if the
/// path names no list.
std::vector<std::optional<double>> find_series(const nlohmann::json& results, std::string_view path);

/// The names of all numbers that are not in lists: of `metrics`, `outcome`, `over_time`, `sim_time_s`, `work` and
/// `work_timing`, in the order of the alphabet.
std::vector<std::string> number_paths(const nlohmann::json& results);

/// True if the path could have another value if no list were shortened.
bool meets_shortened_list(const nlohmann::json& results, std::string_view path);

}  // namespace conclave
