// The lines of a run's summary that give the figures of each instance.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "simulator/run/results/report.hpp"

namespace conclave {

struct InstanceLine {
  std::string name;
  std::string text;
};

/// Returns one line for each instance. For many instances, it gives the range of each figure and the instances at its
/// ends.
std::vector<InstanceLine> instance_lines(std::span<const InstanceResult> instances, bool full);

}  // namespace conclave
