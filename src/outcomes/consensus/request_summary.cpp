#include "outcomes/consensus/request_summary.hpp"

#include <fmt/core.h>

#include <algorithm>

#include "core/median.hpp"
#include "core/units.hpp"
#include "outcomes/values.hpp"

namespace conclave {

namespace {

OrderedJson distribution_json(std::vector<Duration> values) {
  if (values.empty()) return {};
  std::sort(values.begin(), values.end());
  const auto count = static_cast<std::int64_t>(values.size());
  std::int64_t mean = 0, remainder = 0;  // the sum can exceed 64 bits
  for (const Duration value : values) {
    mean += value.count() / count;
    remainder += value.count() % count;
  }
  return {{"mean", mean + remainder / count},
          {"p50", median(values).count()},
          {"p99", values[values.size() * 99 / 100].count()},
          {"max", values.back().count()}};
}

}  // namespace

void RequestSummary::observe(const Event& event) {
  const auto request = ledger_.observe(event).completed;
  if (!request) return;
  latencies_.push_back(event.time - request->offered);
  waits_.push_back(request->issued.value_or(request->offered) - request->offered);
  reads_.push_back(request->read);
}

std::vector<Duration> RequestSummary::latencies_of(bool reads) const {
  std::vector<Duration> chosen;
  for (std::size_t i = 0; i < latencies_.size(); i++)
    if (reads_[i] == reads) chosen.push_back(latencies_[i]);
  return chosen;
}

std::uint64_t RequestSummary::reads_completed() const {
  return static_cast<std::uint64_t>(std::count(reads_.begin(), reads_.end(), true));
}

WorkCount RequestSummary::work(Time end) const {
  const RequestLedger::Unseen unseen = ledger_.unseen(end);
  WorkCount work{.kind = "requests",
                 .offered = latencies_.size() + ledger_.incomplete().size() + unseen.lost + unseen.waiting,
                 .completed = latencies_.size(),
                 .failed = unseen.lost};
  // A closed loop always has requests in flight. They are open work only if it has stalled.
  const Duration worst = latencies_.empty() ? Duration{} : *std::max_element(latencies_.begin(), latencies_.end());
  for (const auto& [name, request] : ledger_.incomplete()) {
    if (ledger_.abandoned(request))
      work.failed++;
    else if (!latencies_.empty() && ledger_.closed_loop(name.first) && end - request.offered <= 2 * worst)
      work.offered--;
  }
  return work;
}

OrderedJson RequestSummary::latency_json() const {
  return distribution_json(latencies_);
}

OrderedJson RequestSummary::latency_json(bool reads) const {
  return distribution_json(latencies_of(reads));
}

OrderedJson RequestSummary::wait_json() const {
  return distribution_json(waits_);
}

std::string RequestSummary::latency_text() const {
  if (latencies_.empty()) return {};
  const Duration longest_wait = *std::max_element(waits_.begin(), waits_.end());
  std::string text = fmt::format("request latency {} median, {} worst", rounded(median(latencies_)),
                                 rounded(*std::max_element(latencies_.begin(), latencies_.end())));
  if (longest_wait >= std::chrono::milliseconds(1))
    text += fmt::format(", including up to {} in the client", rounded(longest_wait));
  else if (ledger_.has_closed_loop())
    text += ", in a closed loop";
  const std::uint64_t reads = reads_completed();
  if (reads > 0) text += fmt::format(" · read latency {} median", rounded(median(latencies_of(true))));
  if (reads > 0 && reads < latencies_.size())
    text += fmt::format(" · write latency {} median", rounded(median(latencies_of(false))));
  return text;
}

std::vector<std::string> RequestSummary::causes(Time end) const {
  std::vector<std::string> causes;
  const WorkCount all = work(end);
  if (all.failed > 0)
    causes.push_back(fmt::format("{} of {} requests were lost because their client was down", all.failed, all.offered));

  // A wait matters if it is the larger part of the latency.
  std::uint64_t waited = 0, waiting = 0;
  Duration longest{};
  for (std::size_t i = 0; i < waits_.size(); i++) {
    waited += waits_[i] > latencies_[i] - waits_[i];
    longest = std::max(longest, waits_[i]);
  }
  for (const auto& [name, request] : ledger_.incomplete()) {
    if (request.issued || ledger_.abandoned(request)) continue;
    waiting++;
    longest = std::max(longest, end - request.offered);
  }
  if (waited + waiting > 0)
    causes.push_back(fmt::format("{} of {} requests queued in their client for up to {}{} (`outstanding`, `every`)",
                                 waited + waiting, all.offered, rounded(longest),
                                 waiting > 0 ? fmt::format(", and {} of them were never issued", waiting) : ""));
  return causes;
}

}  // namespace conclave
