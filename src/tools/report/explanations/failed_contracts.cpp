#include "tools/report/explanations/failed_contracts.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <iterator>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "core/text/wording.hpp"
#include "core/units.hpp"
#include "tools/report/explanations/phrases.hpp"

namespace conclave {

namespace {

/// A story with more failed contracts only counts the further ones.
constexpr std::size_t kToldContractsMax = 6;

/// The values of the field `end` of `contract_ended`. All but the first are failures.
constexpr std::string_view kContractEnds[] = {"fulfilled",           "declined",  "unanswered", "failed", "late",
                                              "below specification", "called off"};

/// The auctioneer, and its number for the task.
using SoldTask = std::pair<std::uint32_t, std::string>;

class ContractTelling {
 public:
  ContractTelling(const CausalTrace& trace, const UnitProgress& unit)
      : trace_(trace), is_of_task_(unit.unit().path->thing == "task") {}

  bool is_failure(const CausalTraceRow& row) const {
    return trace_.subject(row) == "contract_ended" && number(row, "end") != 0;
  }
  SoldTask task_of(const CausalTraceRow& row) const { return {row.agent, std::string(field(row, "task"))}; }

  /// `records` are the rows of one task's awards and failed contracts, in ascending order.
  void add_task(const std::vector<std::size_t>& records) {
    std::size_t award = CausalTrace::kNone, first_award = CausalTrace::kNone;
    bool has_failure = false;
    for (const std::size_t at : records) {
      if (is_failure(trace_.rows()[at])) {
        if (award != CausalTrace::kNone) add_failure(award, at);
        has_failure = award != CausalTrace::kNone;
        continue;
      }
      if (award != CausalTrace::kNone) add_further_auction(award, at);
      award = at;
      first_award = std::min(first_award, at);
    }
    if (!has_failure) return;

    for (const std::size_t at : std::set{first_award, award}) found_.steps.push_back({at, sentence(at), {}});
  }

  FailedContracts finish() && {
    if (found_.breaches.size() > kToldContractsMax)
      found_.steps[last_failure_].text +=
          fmt::format("; {} failed later", counted(found_.breaches.size() - kToldContractsMax, "more contract"));
    return std::move(found_);
  }

 private:
  std::string_view field(const CausalTraceRow& row, std::string_view key) const {
    return value_at(trace_.text(row), key);
  }
  std::uint32_t number(const CausalTraceRow& row, std::string_view key) const {
    const std::string_view written = field(row, key);
    std::uint32_t value = 0;
    std::from_chars(written.data(), written.data() + written.size(), value);
    return value;
  }

  /// An auctioneer numbers its own tasks, which a job's story must tell from the tasks of the job.
  std::string sentence(std::size_t at) const {
    const CausalTraceRow row = trace_.rows()[at];
    if (is_of_task_ || number(row, "bidder") >= trace_.roster().size()) return in_words(trace_, row);

    const std::string auctioneer = trace_.roster().name(agent(row.agent));
    const std::string bidder = trace_.roster().name(agent(number(row, "bidder")));
    const std::string task = fmt::format("its auctioned task {}", field(row, "task"));
    return is_failure(row) ? fmt::format("{} ends the contract with {} for {}", auctioneer, bidder, task)
                           : fmt::format("{} awards {} to {}", auctioneer, task, bidder);
  }

  void add_failure(std::size_t award, std::size_t end) {
    const CausalTraceRow awarded = trace_.rows()[award], ended = trace_.rows()[end];
    found_.breaches.push_back({number(ended, "bidder"), awarded.time_ns, ended.time_ns});
    if (found_.breaches.size() > kToldContractsMax) return;

    const std::size_t reason = number(ended, "end");
    last_failure_ = found_.steps.size();
    found_.steps.push_back(
        {end, fmt::format("{}, {} after the award", sentence(end), rounded(Duration(ended.time_ns - awarded.time_ns))),
         std::string(reason < std::size(kContractEnds) ? kContractEnds[reason] : "failed")});
  }

  /// Adds the opening of the later award's auction, if the earlier award came from another one.
  void add_further_auction(std::size_t earlier, std::size_t later) {
    const CausalTraceRow award = trace_.rows()[later];
    const std::string_view auction = field(award, "auction");
    if (auction == field(trace_.rows()[earlier], "auction") || found_.breaches.size() > kToldContractsMax) return;

    for (std::size_t i = later; i > earlier; i--) {
      const CausalTraceRow row = trace_.rows()[i];
      if (row.agent != award.agent || row.kind != EventKind::emitted) continue;
      if (trace_.subject(row) != "auction_opened" || field(row, "auction") != auction) continue;
      found_.steps.push_back({i, in_words(trace_, row) + ", to sell the task again", {}});
      return;
    }
  }

  const CausalTrace& trace_;
  const bool is_of_task_;
  FailedContracts found_;
  std::size_t last_failure_ = 0;  ///< The position among the steps of the last failure that is told.
};

}  // namespace

FailedContracts failed_contracts(const CausalTrace& trace, const UnitProgress& unit, const UnitPath* path) {
  ContractTelling telling(trace, unit);
  std::map<SoldTask, std::vector<std::size_t>> records;
  std::set<SoldTask> told;
  if (unit.unit().path->thing == "task") told.emplace(unit.unit().owner, unit.unit().number);

  for (std::size_t i = unit.reached().front().row; i <= unit.reached().back().row; i++) {
    if (trace.rows()[i].kind != EventKind::emitted) continue;
    const CausalTraceRow row = trace.rows()[i];
    const bool is_failure = telling.is_failure(row);
    if (!is_failure && trace.subject(row) != "task_awarded") continue;
    records[telling.task_of(row)].push_back(i);
    if (is_failure && path && path->contains(trace, i)) told.insert(telling.task_of(row));
  }

  for (const SoldTask& task : told) telling.add_task(records[task]);
  return std::move(telling).finish();
}

}  // namespace conclave
