// The numbers that every run has in its results, whatever it is about: their names within the object of `conclave run
// --json`, and what they mean.
#pragma once

#include <string>
#include <vector>

namespace conclave {

struct MetricInfo {
  std::string path;
  std::string meaning;
};
const std::vector<MetricInfo>& all_metrics();
/// The further numbers of a run in which a group has a `disk`.
const std::vector<MetricInfo>& disk_metrics();
/// And of a run with `network.transport: tcp`.
const std::vector<MetricInfo>& tcp_metrics();

}  // namespace conclave
