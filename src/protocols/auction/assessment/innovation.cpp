#include "protocols/auction/assessment/innovation.hpp"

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

/// The first entry whose features are not below these.
auto archive_position(auto& distinct, const InnovationArchive::Features& features) {
  return std::partition_point(distinct.begin(), distinct.end(),
                              [&](const auto& each) { return each.first < features; });
}

}  // namespace

void InnovationArchive::add(const Features& completed) {
  if (const auto known = archive_position(distinct_, completed); known != distinct_.end() && known->first == completed)
    known->second++;
  else
    distinct_.emplace(known, completed, 1);
  if (past_.size() < kArchiveMax) {
    past_.push_back(completed);
  } else {
    if (const auto oldest = archive_position(distinct_, past_[oldest_]); --oldest->second == 0) distinct_.erase(oldest);
    past_[oldest_] = completed;
    oldest_ = (oldest_ + 1) % kArchiveMax;
  }
  median_.reset();
}

Millionths InnovationArchive::median() const {
  if (median_) return *median_;
  std::vector<Millionths> own;
  own.reserve(past_.size());
  for (std::size_t i = 0; i < distinct_.size(); i++)
    own.insert(own.end(), distinct_[i].second, sparseness(distinct_[i].first, i));
  const auto middle = own.begin() + static_cast<std::ptrdiff_t>(own.size() / 2);
  std::nth_element(own.begin(), middle, own.end());
  return median_.emplace(*middle);
}

Millionths InnovationArchive::novelty(const Features& offered) const {
  if (past_.size() <= kNearest) return 0;
  const Millionths far = sparseness(offered, distinct_.size());
  if (median() == 0) return far > 0 ? kOne : 0;
  return std::min(kOne, scaled(far, kOne, median()));
}

Millionths InnovationArchive::sparseness(const Features& at, std::size_t except) const {
  std::array<double, kNearest> nearest;  // squared, ascending
  nearest.fill(std::numeric_limits<double>::max());
  // The search goes both ways from `at`, until the feature that decides the order is alone too far. That is the
  // performance if all have promised the same quality.
  const bool has_one_quality = distinct_.front().first[0] == at[0] && distinct_.back().first[0] == at[0];
  const std::size_t leading = has_one_quality ? 1 : 0;
  const auto within_reach = [&](std::size_t i) {
    const auto difference = static_cast<double>(at[leading] - distinct_[i].first[leading]);
    return difference * difference < nearest.back();
  };
  const auto consider = [&](std::size_t i) {
    const double distance = squared_distance(at, distinct_[i].first);
    for (std::size_t copy = i == except ? 1 : 0; copy < distinct_[i].second && distance < nearest.back(); copy++) {
      double far = distance;
      for (double& place : nearest)
        if (far < place) std::swap(far, place);
    }
  };
  const auto start = static_cast<std::size_t>(archive_position(distinct_, at) - distinct_.begin());
  for (std::size_t i = start; i < distinct_.size() && within_reach(i); i++) consider(i);
  for (std::size_t i = start; i > 0 && within_reach(i - 1); i--) consider(i - 1);
  Millionths sum = 0;
  for (const double each : nearest) sum += static_cast<Millionths>(std::sqrt(each));
  return sum / static_cast<Millionths>(kNearest);
}

}  // namespace conclave
