#include "protocols/auction/innovation.hpp"

#include <algorithm>
#include <cmath>
#include <limits>

namespace conclave {

namespace {

double squared_distance(const InnovationArchive::Features& a, const InnovationArchive::Features& b) {
  double squares = 0;
  for (std::size_t i = 0; i < a.size(); i++) {
    const auto difference = static_cast<double>(a[i] - b[i]);
    squares += difference * difference;
  }
  return squares;
}

}  // namespace

void InnovationArchive::add(const Features& completed) {
  if (past_.size() < kArchiveMax) {
    past_.push_back(completed);
  } else {
    past_[oldest_] = completed;
    oldest_ = (oldest_ + 1) % kArchiveMax;
  }
  median_.reset();
}

Millionths InnovationArchive::median() const {
  if (median_) return *median_;
  std::vector<Millionths> own;
  for (std::size_t i = 0; i < past_.size(); i++) own.push_back(sparseness(past_[i], i));
  const auto middle = own.begin() + static_cast<std::ptrdiff_t>(own.size() / 2);
  std::nth_element(own.begin(), middle, own.end());
  return median_.emplace(*middle);
}

Millionths InnovationArchive::novelty(const Features& offered) const {
  if (past_.size() <= kNearest) return 0;
  const Millionths far = sparseness(offered, past_.size());
  if (median() == 0) return far > 0 ? kOne : 0;
  return std::min(kOne, scaled(far, kOne, median()));
}

Millionths InnovationArchive::sparseness(const Features& at, std::size_t except) const {
  std::array<double, kNearest> nearest;  // squared, ascending
  nearest.fill(std::numeric_limits<double>::max());
  for (std::size_t i = 0; i < past_.size(); i++) {
    if (i == except) continue;
    double far = squared_distance(at, past_[i]);
    if (far >= nearest.back()) continue;
    for (double& place : nearest)
      if (far < place) std::swap(far, place);
  }
  Millionths sum = 0;
  for (const double each : nearest) sum += static_cast<Millionths>(std::sqrt(each));
  return sum / static_cast<Millionths>(kNearest);
}

}  // namespace conclave
