// What replicas say when they go to another view, as its leader and those who are behind need it.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <vector>

#include "core/ids.hpp"

namespace conclave {

/// The latest report of each replica.
template <class Report>
class ViewReports {
 public:
  using ReportPtr = std::shared_ptr<const Report>;

  /// False if it is no news.
  bool add(AgentId from, const ReportPtr& report) {
    ReportPtr& latest = latest_[from];
    if (latest && latest->view >= report->view) return false;
    latest = report;
    return true;
  }
  /// The latest of this replica, or nullptr.
  ReportPtr of(AgentId replica) const {
    const auto known = latest_.find(replica);
    return known == latest_.end() ? nullptr : known->second;
  }
  /// How many replicas are in this view or beyond. Nobody should leave one before a quorum is there, and patience with
  /// it begins only then: so all honest replicas meet in a view, however far apart they have been.
  std::size_t reached(std::uint64_t view) const {
    std::size_t count = 0;
    for (const auto& [replica, report] : latest_) count += report->view >= view;
    return count;
  }
  /// So many reports on this view, or none.
  std::vector<ReportPtr> about(std::uint64_t view, std::size_t count) const {
    std::vector<ReportPtr> found;
    for (const auto& [replica, report] : latest_)
      if (report->view == view && found.size() < count) found.push_back(report);
    return found.size() == count ? found : std::vector<ReportPtr>();
  }
  /// The lowest view above this one that anyone is in, if at least `witnesses` are above it: one of them is honest.
  std::optional<std::uint64_t> pulled_to(std::uint64_t view, std::uint32_t witnesses) const {
    std::vector<std::uint64_t> later;
    for (const auto& [replica, report] : latest_)
      if (report->view > view) later.push_back(report->view);
    if (later.size() < witnesses) return {};
    return *std::min_element(later.begin(), later.end());
  }
  void clear() { latest_.clear(); }

 private:
  std::map<AgentId, ReportPtr> latest_;
};

}  // namespace conclave
