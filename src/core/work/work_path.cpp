#include "core/work/work_path.hpp"

#include <algorithm>
#include <utility>

namespace conclave {

namespace {

std::vector<WorkPath>& registered_work_paths() {
  static std::vector<WorkPath> paths;
  return paths;
}

}  // namespace

bool WorkPath::has_receiver() const {
  return stages.back().mark == WorkStage::Mark::at_receiver;
}

const WorkStage& WorkPath::beginning() const {
  return stages[stages.front().mark == WorkStage::Mark::offer ? 1 : 0];
}

bool add_work_path(WorkPath path) {
  const auto order = [](const WorkPath& one) { return std::pair(one.family.empty(), one.family); };
  std::vector<WorkPath>& paths = registered_work_paths();
  const auto place = std::ranges::upper_bound(paths, order(path), {}, order);
  paths.insert(place, std::move(path));
  return true;
}

std::span<const WorkPath> work_paths() {
  return registered_work_paths();
}

}  // namespace conclave
