#include "observers/outcomes/consensus/request_summary.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "core/text/wording.hpp"
#include "core/units.hpp"
#include "observers/ledgers/served_work.hpp"
#include "observers/outcomes/values.hpp"

namespace conclave {

namespace {

OrderedJson summary_or_null(const DurationSummary& summary) {
  return summary.count > 0 ? summary.value() : OrderedJson();
}

}  // namespace

std::string_view RequestSummary::bundled_work() const {
  std::set<const Group*> groups;
  work_->completed().each([&](std::uint64_t, const Completed& request) {
    groups.insert(&roster_.group_of(agent(static_cast<std::uint32_t>(request.client))));
  });
  const std::string_view kind = groups.empty() ? "" : served_by(**groups.begin());
  const auto bundles = [&](const Group* group) { return served_by(*group) == kind && bundles_its_work(*group); };
  return std::ranges::all_of(groups, bundles) ? kind : "";
}

DurationSummary RequestSummary::latency_of(bool reads) const {
  std::vector<Duration> chosen;
  chosen.reserve(work_->completed().size());
  work_->completed().each([&](std::uint64_t, const Completed& request) {
    if ((request.read != 0) == reads) chosen.push_back(request.latency);
  });
  return DurationSummary(std::move(chosen));
}

/// Describes the requests that completed in the second half of the work. It is null if there are none.
OrderedJson RequestSummary::settled_json(Time end) const {
  if (work_->completed().empty()) return {};
  const Time first = account().offer_period(end).from;
  const Time last = work_->completed().get(work_->completed().size() - 1)->at;
  const Time middle = first + (last - first) / 2;

  std::vector<Duration> took;
  work_->completed().each([&](std::uint64_t, const Completed& request) {
    if (request.at > middle) took.push_back(request.latency);
  });
  if (took.empty()) return {};

  const DurationSummary latency(std::move(took));
  const double per_second = static_cast<double>(latency.count) / seconds(last - middle);
  return {{"from_ns", nanoseconds(middle)},
          {"until_ns", nanoseconds(last)},
          {"requests", latency.count},
          {"per_second", per_second},
          {"latency_ns", latency.value()}};
}

void RequestSummary::add_figures(OrderedJson& out, Time end) const {
  const DurationSummary reads = latency_of(true);
  out["request_latency_ns"] = summary_or_null(account().latency(end));
  out["reads_completed"] = reads.count;
  out["read_latency_ns"] = summary_or_null(reads);
  out["write_latency_ns"] = summary_or_null(latency_of(false));
  out["client_wait_ns"] = summary_or_null(account().summary(WorkSpan::wait, end));
  out["requests_settled"] = settled_json(end);
}

void RequestSummary::add_latencies(SummaryFigures& figures, Time end) const {
  if (work_->completed().empty()) return;
  const DurationSummary all = account().latency(end), reads = latency_of(true);
  const Duration longest_wait = account().summary(WorkSpan::wait, end).max;

  const std::string latency = fmt::format("request latency {} median, {} worst", rounded(all.p50), rounded(all.max));
  if (const std::string_view kind = bundled_work(); !kind.empty()) {
    figures.add(latency);
    figures.add_key(
        fmt::format("{} carried the {}, each as one request", counted(work_->completed().size(), "bundle"), kind));
  } else if (longest_wait >= std::chrono::milliseconds(1)) {
    const std::string wait = fmt::format("up to {} in the client", rounded(longest_wait));
    figures.add(fmt::format("{}, including {}", latency, wait), "latency includes " + wait);
  } else if (work_->clients().has_closed_loop()) {
    figures.add(latency + ", in a closed loop", "clients in a closed loop");
  } else {
    figures.add(latency);
  }

  if (reads.count > 0) figures.add_key(fmt::format("read latency {} median", rounded(reads.p50)));
  if (reads.count > 0 && reads.count < all.count)
    figures.add_key(fmt::format("write latency {} median", rounded(latency_of(false).p50)));
}

RunCauses RequestSummary::causes(Time end) const {
  RunCauses causes;
  const WorkCount all = account().count(end);
  std::uint64_t bundles = 0;
  account().each(end, [&](const WorkUnit& request) {
    if (request.state != WorkState::failed) return;
    if (const Group& group = roster_.group_of(request.owner); bundles_its_work(group) && !is_requesting_client(group))
      bundles += request.count;
  });
  if (all.failed > bundles)
    causes.push_back(
        {fmt::format("{} of {} client was down", all.failed - bundles,
                     counted(all.offered, "request was lost because its", "requests were lost because their"))});
  if (bundles > 0)
    causes.push_back({fmt::format("{} of {} lost because the replica that had bundled them went down", bundles,
                                  counted(all.offered, "request was", "requests were"))});

  std::uint64_t waited = 0, waiting = 0;
  Duration longest{};
  account().each(end, [&](const WorkUnit& request) {
    if (request.state == WorkState::completed) {
      // A request counts if its wait in the client is the larger part of its latency.
      waited += request.started - request.offered > request.ended - request.started;
      longest = std::max(longest, request.started - request.offered);
    } else if (request.state == WorkState::open && request.taken_up && request.started == kNever) {
      waiting++;
      longest = std::max(longest, end - request.offered);
    }
  });
  if (waited + waiting > 0)
    causes.push_back(
        {fmt::format("{} of {} client for up to {}{}", waited + waiting,
                     counted(all.offered, "request queued in its", "requests queued in their"), rounded(longest),
                     waiting > 0 ? fmt::format(", and {} of them were never issued", waiting) : ""),
         RunCause::limit,
         {"outstanding", "every"}});
  return causes;
}

}  // namespace conclave
