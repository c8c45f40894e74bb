// What a run reports of its auctions: task, requirements, weights, bids with their scores by criterion, the winner and
// why, payment, risk, what became of the task; and for the whole run welfare, the gap to the optimum, payments, time to
// allocation, and contracts that were executed but believed failed.

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "core/component.hpp"
#include "core/hosting/work_control.hpp"
#include "core/results/observer_list.hpp"
#include "core/results/result_detail.hpp"
#include "core/results/run_cause.hpp"
#include "core/results/streamed_outcome.hpp"
#include "core/statistics/percentile.hpp"
#include "core/text/wording.hpp"
#include "core/units.hpp"
#include "observers/ledgers/agent_pages.hpp"
#include "observers/ledgers/auction/auction_map.hpp"
#include "observers/ledgers/auction/scored_bids.hpp"
#include "observers/ledgers/computation_borrower.hpp"
#include "observers/ledgers/run_context.hpp"
#include "observers/outcomes/auction/auction_ledger.hpp"
#include "observers/outcomes/auction/auction_waste.hpp"
#include "observers/outcomes/auction/welfare.hpp"
#include "observers/outcomes/values.hpp"
#include "words/auction/amounts.hpp"
#include "words/auction/bidding_shortened.hpp"
#include "words/auction/events.hpp"
#include "words/auction/missed.hpp"
#include "words/auction/rules.hpp"
#include "words/auction/task_queued.hpp"
#include "words/auction/turn_note.hpp"
#include "words/consensus/events.hpp"

namespace conclave {
namespace {

/// Auctions, and bids of one, that are written out at most; the totals cover all.
constexpr std::size_t kAuctionsListed = 1000;
constexpr std::size_t kBidsListed = 50;

using Name = std::pair<AgentId, std::uint64_t>;

class AuctionOutcome final : public StreamedOutcome,
                             public ComputationReader,
                             public ComputationBorrower,
                             public EndDemand {
 public:
  AuctionOutcome(const NoOptions&, const RunFacts& facts)
      : roster_(facts.roster),
        ledger_(facts),
        executions_(TaskExecutions::Of::contracts, facts.roster, ledger_.faults()),
        waste_(facts.roster, ledger_.work(), executions_),
        welfare_(facts, ledger_.work()),
        scored_(facts),
        computations_(follow_computations(facts, *this)),
        demand_(hold_open(facts, *this)) {
    task_routes_.add(task_observer_);
  }

  EventKinds interests() const override { return AuctionLedger::kInterests; }
  std::vector<const WorkAccount*> work_accounts() const override { return {&ledger_.account()}; }
  RunCauses find_causes(const RunEnd& end, const CauseOptions&) const override { return ledger_.causes(end); }
  std::vector<Advisory> notes(const RunEnd&) const override {
    std::vector<Advisory> all = ledger_.notes();
    for (const auto& [group, sales] : sales_in_turn_)
      all.push_back(
          {"tasks_in_turn",
           fmt::format("{} of `{}` took the auctioneer's `tasks` in turn, whatever the work was, because no "
                       "row has the name of its skill; give the job's tasks a `skill` that is the `name` of a row",
                       counted(sales, "sale"), group),
           {{"group", group}, {"sales", sales}}});
    return all;
  }
  /// No call announces a task that waits for its `earliest`, so no checker knows that the run must go on.
  Time latest_deadline(Time now) const override {
    Time latest = kStartOfRun;
    if (const Duration delay = welfare_.planned_delay(); delay > Duration::zero())
      ledger_.account().each_listed(now, [&](const WorkUnit& task) {
        if (task.state == WorkState::open) latest = std::max(latest, task.offered + delay);
      });
    return latest;
  }

  /// It declares no kinds of records, because the ledger's sums of time advance at each one.
  void observe(const Event& event) override {
    if (event.kind == EventKind::emitted) observe_bid(event);
    task_routes_.notify(event);
  }

  void annotated(Time at, const Record& note) override {
    executions_.annotated(at, note);
    if (const auto* sale = note.as<SaleTurnNote>()) sales_in_turn_[roster_.group_of(sale->seller).name]++;
  }
  void computed(Time at, const Record& note, Duration core_time) override { executions_.computed(at, note, core_time); }
  void borrow_computations(const Outcome& totals) override {
    computations_.cancel();
    executions_.borrow_usage(dynamic_cast<const AuctionOutcome&>(totals).executions_);
  }

  bool empty() const override { return auctions_.all().empty(); }

  void write(const RunEnd& run_end, JsonSink& sink) const override {
    const Balance& balance = welfare_.total(run_end.at);
    const AuctionWaste::Unpaid unpaid = waste_.unpaid(run_end.at);
    std::map<WorkState, std::uint64_t> tasks;
    for (const auto& [task, call] : latest_) tasks[ledger_.work().called().at(task).state]++;
    OrderedJson out{{"auctions_total", ledger_.auctions()}, {"tasks", latest_.size()},
                    {"done", tasks[WorkState::completed]},  {"failed", tasks[WorkState::failed]},
                    {"open", tasks[WorkState::open]},       {"awards", awards_},
                    {"phantoms", unpaid.phantoms},          {"executed_twice", unpaid.finished_twice},
                    {"paid", units(balance.paid)}};
    add_balance(out, balance);
    out["optimum_is_bound"] = balance.lots > 1;
    if (balance.optimum_of_bids) out["optimum_of_bids"] = true;
    out["withdrawn"] = tasks[WorkState::cancelled];
    out["missed"] = balance.missed.size();
    out["cut_off"] = ledger_.cut_off();
    out["bids_late"] = ledger_.late_bids();
    out["waste"] = waste_.value(run_end.at);
    executions_.add_to(out, result_detail(), run_end.at);
    out["earned"] = earned();
    OrderedJson& ends = out["contract_ends"] = OrderedJson::object();
    for (const auto& [end, count] : ledger_.contract_ends()) ends[std::string(name(end))] = count;
    out["time_to_award_median_ns"] = awards_ > 0 ? OrderedJson(time_to_award().count()) : OrderedJson();
    sink.begin_object();
    begin_list(sink, std::move(out), "auctions", auctions_.all().size(), ledger_.auctions());
    for (const auto& [name, auction] : auctions_.all()) write_auction(name, auction, sink);
    sink.end();
    OrderedJson definitions = {
        {"tasks", "tasks that had a call for bids; work.auctioned_tasks also has those that were only offered"},
        {"failed", "tasks that their auctioneer gave up; work.auctioned_tasks also has those that it lost in a crash"},
        {"open", "tasks that their auctioneer never closed, even if it is down"},
        {"time_to_award_median_ns", "from a task's last call for bids to the first award after it"}};
    sink.member("definitions", std::move(definitions));
    sink.end();
  }

  std::string summary(const RunEnd& end) const override { return summary_figures(end).all(); }

  SummaryFigures summary_figures(const RunEnd& end) const override {
    if (auctions_.all().empty()) return {};
    const Balance& balance = welfare_.total(end.at);
    const WorkCount tasks = ledger_.account().count(end.at);
    SummaryFigures figures;
    figures.add(fmt::format("{} of {} done, {} failed", tasks.completed, counted(tasks.offered, "task"), tasks.failed));
    if (tasks.cancelled > 0) figures.add(fmt::format("{} withdrawn", tasks.cancelled));
    figures.add(fmt::format("{}, {}", counted(ledger_.auctions(), "auction"), counted(awards_, "award")));
    const auto amount = [](auto millionths) { return rounded_number(static_cast<double>(millionths) / 1e6, 6); };
    std::string welfare = fmt::format("paid {}, welfare {}", amount(balance.paid), amount(balance.welfare()));
    const std::optional<double> share = balance.gap();
    const std::string_view benchmark = balance.lots > 1 ? "its upper bound" : "the optimum";
    welfare += !share                 ? fmt::format(", {} below the optimum, 0", amount(-balance.welfare()))
               : balance.optimum == 0 ? fmt::format(", and {} is 0", benchmark)
                                      : fmt::format(", {:.2f}% of {}", 100 * (1 - *share), benchmark);
    if (balance.optimum_of_bids) welfare += " (from the bids)";
    figures.add_key(welfare);
    if (!balance.missed.empty()) figures.add_key(counted(balance.missed.size(), "feasible task") + " not done");
    if (awards_ > 0) figures.add(fmt::format("awarded after {} median", rounded(time_to_award())));
    if (ledger_.late_bids() > 0) figures.add_key(counted(ledger_.late_bids(), "late bid"));
    if (ledger_.cut_off() > 0)
      figures.add_key(counted(ledger_.cut_off(), "auction") + " cut off before prices were agreed");
    waste_.add_figures(figures, end.at);
    return figures;
  }

 private:
  using Balance = MarketWelfare::Balance;

  struct End {
    std::vector<std::shared_ptr<const TaskAwarded>> awards;
    Millionths paid = 0;
    std::shared_ptr<const TaskClosed> closed;
    Time closed_at;
    std::shared_ptr<const TaskPutOff> put_off;  ///< to a later auction, which counts for it
    Time next_call = kNever;                    ///< when that auction was opened

    bool withdrawn() const { return closed && closed->withdrawn; }
  };
  struct ListedBid {
    BidScored scored;
    std::shared_ptr<const CapabilityAssessed> assessment;  ///< It may be that of another bidder with the same figures.
  };
  /// The first assessment of each bidder in one auction, or of each bidder for each name of a task.
  class BidderAssessments {
   public:
    using Shared = std::shared_ptr<const CapabilityAssessed>;

    void add(AgentId bidder, const std::optional<std::string>& task_name, const Shared& assessment) {
      if (Shared& first = task_name ? by_task_[*task_name][bidder] : for_all_tasks_[bidder]; !first) first = assessment;
    }
    /// Null if there is none.
    Shared of(AgentId bidder, std::uint64_t task, const AuctionOpened& call) const {
      if (by_task_.empty()) return for_all_tasks_.get(bidder);
      const auto called = std::ranges::find(call.tasks, task, &AuctionTask::number);
      const auto named = called == call.tasks.end() ? by_task_.end() : by_task_.find(called->name);
      return named == by_task_.end() ? nullptr : named->second.get(bidder);
    }

   private:
    AgentPages<Shared> for_all_tasks_;
    std::map<std::string, AgentPages<Shared>> by_task_;
  };
  struct Auction {
    Time opened_at;
    std::shared_ptr<const AuctionOpened> opened;
    std::uint64_t bids = 0;
    std::uint64_t scores = 0;
    std::vector<ListedBid> listed;  ///< Once the auction is over, the first kBidsListed bids and those that won.
    BidderAssessments assessed;     ///< Then only those of `listed`.
    bool is_over = false;           ///< A twin of its auctioneer can still score bids.
    std::map<std::uint64_t, End> tasks;
  };
  /// A time for which a bidder held a task.
  struct Work {
    AgentId bidder{};
    Time from;
    std::optional<Time> begun{};  ///< to compute: others may have been before it
    std::optional<Time> to{};     ///< nothing if it holds it at the end of the run, or its host went off
    bool executed = false;
  };
  struct Call {
    std::uint64_t auction = 0;
    Time at;
    Time first_award = kNever;
  };

  /// Declares the kinds of observe_task(), so that an ObserverList can keep the many other records from it.
  class TaskObserver final : public Observer {
   public:
    explicit TaskObserver(AuctionOutcome& outcome) : outcome_(outcome) {}

    EventKinds interests() const override { return AuctionLedger::kInterests; }
    bool reads_record(const RecordType& kind) const override { return outcome_.concerns_tasks(kind); }
    void observe(const Event& event) override { outcome_.observe_task(event); }

   private:
    AuctionOutcome& outcome_;
  };

  bool concerns_tasks(const RecordType& kind) const {
    return ledger_.reads_record(kind) || executions_.reads_record(kind) || AuctionWaste::reads_record(kind) ||
           welfare_.reads_record(kind) || scored_.reads_record(kind) ||
           is_kind_among<AuctionOpened, TaskAwarded, TaskPutOff, TaskHeld, TaskBegun, TaskLeft>(kind) ||
           is_kind_among<BidderPaid, TaskClosed>(kind);
  }

  void observe_task(const Event& event) {
    ledger_.observe(event);
    executions_.observe(event);
    if (event.kind != EventKind::emitted) return;
    waste_.observe(event);
    welfare_.observe(event);
    scored_.observe(event);
    if (event.record->as<AuctionOpened>()) on_opened(event);
    if (const auto* awarded = event.record->as<TaskAwarded>()) on_awarded(event, *awarded);
    dispatch<TaskPutOff, TaskHeld, TaskBegun, TaskLeft, BidderPaid, TaskClosed>(
        *event.record, Overload{
                           [&](const TaskPutOff& later) { on_put_off(event, later); },
                           [&](const TaskHeld& held) {
                             if (const auto work = work_.find({held.auctioneer, held.task}); work != work_.end())
                               work->second.push_back({.bidder = event.agent, .from = event.time});
                           },
                           [&](const TaskBegun& begun) {
                             if (Work* work = held_by(event, {begun.auctioneer, begun.task})) work->begun = event.time;
                           },
                           [&](const TaskLeft& left) {
                             if (Work* work = held_by(event, {left.auctioneer, left.task}))
                               work->to = event.time, work->executed = left.executed;
                           },
                           [&](const BidderPaid& paid) {
                             if (End* end = find_task(event, paid.auction, paid.task)) end->paid = paid.amount;
                           },
                           [&](const TaskClosed& closed) { on_closed(event, closed); },
                       });
  }

  /// Takes all records, and reads those that each bid causes.
  void observe_bid(const Event& event) {
    ledger_.note_time(event.time);
    if (const auto* placed = event.record->as<BidPlaced>()) {
      welfare_.on_placed(event.agent, *placed);
    } else if (const auto* taken = event.record->as<BidTaken>()) {
      ledger_.on_taken(event, *taken);
      if (Auction* auction = find(event, taken->auction)) auction->bids++;
    } else if (const auto* assessed = event.record->as<CapabilityAssessed>()) {
      on_assessed(event, *assessed);
    } else if (const auto* scored = event.record->as<BidScored>()) {
      Auction* auction = find(event, scored->auction);
      if (!auction) return;
      auction->scores++;
      if (auction->is_over)
        auction->listed.push_back({*scored, auction->assessed.of(scored->bidder, scored->task, *auction->opened)});
    }
  }

  void on_opened(const Event& event) {
    const auto opened = std::static_pointer_cast<const AuctionOpened>(event.record);
    Auction& auction = auctions_[{event.agent, opened->auction}];
    auction.is_over = false;
    auction.opened_at = event.time;
    auction.opened = opened;
    for (const AuctionTask& task : opened->tasks) {
      Call& latest = latest_[{event.agent, task.number}];
      if (End* earlier = find_task(event, latest.auction, task.number)) earlier->next_call = event.time;
      latest = {opened->auction, event.time};
      auction.tasks.try_emplace(task.number);
    }
    if (auctions_.all().size() > result_detail().entries_most("auctions", kAuctionsListed)) {
      const Name last = auctions_.all().rbegin()->first;
      auctions_.erase(last);
      scored_.forget(last);
    }
    if (find(event, opened->auction))
      for (const AuctionTask& task : opened->tasks) work_.try_emplace({event.agent, task.number});
  }

  /// Most bidders have no history, and therefore the same figures. They share one record.
  void on_assessed(const Event& event, const CapabilityAssessed& said) {
    Auction* auction = find(event, said.auction);
    if (!auction) return;
    const CapabilityAssessed* last = last_assessment_.get();
    if (!last || last->contracts != said.contracts || last->quality_calibration != said.quality_calibration ||
        last->performance_calibration != said.performance_calibration || last->reliability != said.reliability ||
        last->failure != said.failure || last->risk != said.risk || last->task_name != said.task_name ||
        last->on_trial != said.on_trial)
      last_assessment_ = std::static_pointer_cast<const CapabilityAssessed>(event.record);
    auction->assessed.add(said.bidder, said.task_name, last_assessment_);
  }

  Work* held_by(const Event& event, const Name& task) {
    Work* latest = nullptr;
    if (const auto all = work_.find(task); all != work_.end())
      for (Work& work : all->second)
        if (work.bidder == event.agent && !work.to) latest = &work;
    return latest;
  }

  void on_awarded(const Event& event, const TaskAwarded& awarded) {
    awards_++;
    if (const auto call = latest_.find({event.agent, awarded.task}); call != latest_.end())
      call->second.first_award = std::min(call->second.first_award, event.time);
    if (End* end = find_task(event, awarded.auction, awarded.task))
      end->awards.push_back(std::static_pointer_cast<const TaskAwarded>(event.record));
  }

  void on_closed(const Event& event, const TaskClosed& closed) {
    End* end = find_task(event, closed.auction, closed.task);
    if (!end) return;
    end->closed = std::static_pointer_cast<const TaskClosed>(event.record);
    end->closed_at = event.time;
    forget_unlisted({event.agent, closed.auction});
  }

  void on_put_off(const Event& event, const TaskPutOff& later) {
    End* end = find_task(event, later.auction, later.task);
    if (!end) return;
    end->put_off = std::static_pointer_cast<const TaskPutOff>(event.record);
    forget_unlisted({event.agent, later.auction});
  }

  /// Once no task can have another award, keeps only the first kBidsListed bids and those that won.
  void forget_unlisted(const Name& name) {
    Auction& auction = auctions_[name];
    const auto is_over = [](const auto& task) { return task.second.closed || task.second.put_off; };
    if (!std::ranges::all_of(auction.tasks, is_over)) return;
    auction.listed = bids_of(name, auction, result_detail().entries_most("bids", kBidsListed));
    auction.assessed = {};
    for (const auto& [bid, assessment] : auction.listed)
      if (assessment) auction.assessed.add(bid.bidder, assessment->task_name, assessment);
    auction.is_over = true;
    scored_.forget(name);
  }

  /// The first `most` bids that are listed or not yet forgotten, and after them only those that won.
  std::vector<ListedBid> bids_of(const Name& name, const Auction& auction, std::size_t most) const {
    std::vector<ListedBid> listed;
    AgentPages<bool> winners;
    for (const auto& [task, end] : auction.tasks)
      for (const auto& award : end.awards) winners[award->bidder] = true;
    const auto has_won = [&](const auto& bid) {
      return std::ranges::any_of(auction.tasks.at(bid.task).awards,
                                 [&](const auto& award) { return award->bidder == bid.bidder; });
    };
    for (const ListedBid& bid : auction.listed)
      if (listed.size() < most || has_won(bid.scored)) listed.push_back(bid);
    const ScoredBids bids = scored_.of(name);
    for (const ScoredBids::Row& bid : bids.rows())
      if (listed.size() < most || (winners.get(bid.bidder) && has_won(bid)))
        listed.push_back({bids.record(bid), auction.assessed.of(bid.bidder, bid.task, *auction.opened)});
    return listed;
  }

  Auction* find(const Event& event, std::uint64_t auction) { return auctions_.find({event.agent, auction}); }
  End* find_task(const Event& event, std::uint64_t auction, std::uint64_t task) {
    Auction* found = find(event, auction);
    if (!found) return nullptr;
    const auto end = found->tasks.find(task);
    return end == found->tasks.end() ? nullptr : &end->second;
  }

  /// The median over all tasks.
  Duration time_to_award() const {
    std::vector<Duration> times;
    for (const auto& [task, call] : latest_)
      if (call.first_award != kNever) times.push_back(call.first_award - call.at);
    return times.empty() ? Duration() : percentile(times, 50);
  }

  /// A task that was put off counts in its last auction, but an auction of that task alone still shows its optimum.
  Balance balance_of(const Name& name, const Auction& auction) const {
    std::vector<std::uint64_t> lot;
    for (const auto& [number, end] : auction.tasks)
      if (end.next_call == kNever || auction.tasks.size() == 1) lot.push_back(number);
    Balance balance;
    welfare_.add_lot(name.first, lot, balance);
    if (lot.size() == 1 && auction.tasks.at(lot.front()).next_call != kNever) return {.optimum = balance.optimum};
    return balance;
  }

  // Writing.

  static void add_balance(OrderedJson& out, const Balance& balance) {
    out["cost"] = units(balance.cost);
    out["kept"] = units(balance.worth - balance.paid);
    out["welfare"] = units(balance.welfare());
    out["optimum"] = units(balance.optimum);
    out["shortfall"] = units(balance.optimum - balance.welfare());
    if (const std::optional<double> share = balance.gap()) out["gap"] = *share;
  }

  /// Of all bidders who worked or were paid.
  OrderedJson earned() const {
    OrderedJson out = OrderedJson::object();
    auto& members = out.get_ref<OrderedJson::object_t&>();  // an insertion by key would search all earlier ones
    for (const auto& [bidder, amount] : welfare_.earned()) members.emplace_back(roster_.name(bidder), units(amount));
    return out;
  }

  void write_auction(const Name& name, const Auction& auction, JsonSink& sink) const {
    const AuctionTerms& terms = auction.opened->terms;
    OrderedJson weights = OrderedJson::object(), worths = OrderedJson::object(), tasks = OrderedJson::array();
    for (const Criterion& criterion : terms.criteria) {
      weights[std::string(conclave::name(criterion))] = units(criterion.weight);
      if (criterion.worth != 0) worths[std::string(conclave::name(criterion))] = units(criterion.worth);
    }
    const Balance balance = balance_of(name, auction);
    const std::vector<ListedBid> bids = bids_of(name, auction, SIZE_MAX);
    for (const AuctionTask& task : auction.opened->tasks) {
      tasks.push_back(value_of_task(name, auction, task, bids));
      if (const auto missed = balance.missed.find({name.first, task.number}); missed != balance.missed.end())
        tasks.back()["able"] = missed->second;
    }
    OrderedJson out{{"auction_id", name.second},
                    {"auctioneer", roster_.name(name.first)},
                    {"mechanism", plain_name(terms.mechanism)},
                    {"scoring", plain_name(terms.scoring)},
                    {"opened_at_ns", nanoseconds(auction.opened_at)},
                    {"deadline_ns", nanoseconds(auction.opened->deadline)},
                    {"asked", auction.opened->asked},
                    {"weights", std::move(weights)},
                    {"bids_taken", auction.bids},
                    {"bids_late", ledger_.late_bids(name.first, name.second)}};
    // Only a quasi-linear rule reads the worths.
    if (!worths.empty() && make_by_name<ScoringCatalog>(terms.scoring)->quasi_linear())
      out["worths"] = std::move(worths);
    add_balance(out, balance);
    out["tasks"] = std::move(tasks);
    sink.begin_object();
    begin_list(sink, std::move(out), "bids", bids.size(), auction.scores);
    for (const ListedBid& bid : bids) write_bid(auction, bid, sink);
    sink.end();
    sink.end();
  }

  /// Who held the task from when to when, after this auction and before the next one for it.
  OrderedJson value_of_work(const Name& task, const Auction& auction, const End& end) const {
    OrderedJson list = OrderedJson::array();
    const auto work = work_.find(task);
    if (work == work_.end()) return list;
    for (const Work& each : work->second) {
      if (each.from < auction.opened_at || each.from >= end.next_call) continue;
      OrderedJson& held =
          list.emplace_back(OrderedJson{{"bidder", roster_.name(each.bidder)}, {"from_ns", nanoseconds(each.from)}});
      if (each.begun) held["begun_ns"] = nanoseconds(*each.begun);
      if (each.to) held["to_ns"] = nanoseconds(*each.to);
      held["executed"] = each.executed;
    }
    return list;
  }

  OrderedJson value_of_task(const Name& name, const Auction& auction, const AuctionTask& task,
                            const std::vector<ListedBid>& bids) const {
    const End& end = auction.tasks.at(task.number);
    OrderedJson out{{"task", task.number},
                    {"name", task.name},
                    {"requirements",
                     {{"operations", task.operations},
                      {"input_bytes", task.input_bytes},
                      {"result_bytes", task.result_bytes},
                      {"reserve", units(task.reserve)},
                      {"quality_least", units(task.quality_least)},
                      {"within_ns", task.within.count()}}},
                    {"awards", end.awards.size()}};
    if (!end.awards.empty()) {
      const TaskAwarded& last = *end.awards.back();
      out["winner"] = roster_.name(last.bidder);
      out["score"] = units(last.score);
      out["payment"] = units(last.payment);
      out["reason"] = last.reason;
      for (const auto& [bid, assessment] : bids)
        if (bid.task == task.number && bid.bidder == last.bidder)
          out["risk"] = units(bid.risk), out["risk_factors"] = risk_factors(assessment.get());
    }
    out["work"] = value_of_work({name.first, task.number}, auction, end);
    out["status"] = end.put_off ? "put off" : !end.closed ? "open" : end.closed->done ? "done" : "failed";
    if (end.withdrawn()) out["status"] = "withdrawn";
    if (end.put_off) out["why"] = why(name, *end.put_off);
    if (!end.closed) return out;
    out["paid"] = units(end.paid);
    out["closed_at_ns"] = nanoseconds(end.closed_at);
    if (!end.closed->reason.empty()) out["why"] = why(name, *end.closed);
    return out;
  }

  /// At its deadline an auctioneer cannot tell a late bid from a missing one.
  std::string why(const Name& auction, const auto& said) const {
    const std::uint64_t late = ledger_.late_bids(auction.first, auction.second);
    if (late == 0 || said.setback.silent == 0) return said.reason;
    return fmt::format("{}{} ({} arrived after `bid_window`)", said.reason,
                       said.setback.too_expensive == 0 ? " in time" : "", counted(late, "bid"));
  }

  /// What speaks against the winner, by experience: its chance of failing, and how far it stays behind its promises.
  static OrderedJson risk_factors(const CapabilityAssessed* known) {
    if (!known) return OrderedJson::object();
    const CapabilityAssessed& assessment = *known;
    return {{"failure", units(assessment.failure)},
            {"quality_shortfall", units(kOne - assessment.quality_calibration)},
            {"performance_shortfall", units(kOne - assessment.performance_calibration)}};
  }

  void write_bid(const Auction& auction, const ListedBid& listed, JsonSink& sink) const {
    const BidScored& bid = listed.scored;
    sink.begin_object();
    sink.member("task", bid.task);
    sink.member("bidder", roster_.name(bid.bidder));
    sink.member("price", units(bid.price));
    if (bid.promised_quality) sink.member("promised_quality", units(*bid.promised_quality));
    if (bid.promised_performance) sink.member("promised_performance", units(*bid.promised_performance));
    if (listed.assessment) {
      const CapabilityAssessed& assessment = *listed.assessment;
      sink.key("assessment");
      sink.begin_object();
      sink.member("contracts", assessment.contracts);
      if (assessment.on_trial) sink.member("on_trial", true);
      sink.member("quality_calibration", units(assessment.quality_calibration));
      sink.member("performance_calibration", units(assessment.performance_calibration));
      sink.member("reliability", units(assessment.reliability));
      sink.member("failure", units(assessment.failure));
      sink.member("risk", units(assessment.risk));
      sink.end();
    }
    if (bid.infeasible.empty()) {
      write_by_criterion("measured", auction.opened->terms, bid.measured, sink);
      write_by_criterion("scores", auction.opened->terms, bid.parts, sink);
      sink.member("risk", units(bid.risk));
      sink.member("score", units(bid.score));
    } else {
      sink.member("infeasible", bid.infeasible);
    }
    sink.end();
  }

  /// Of criteria with one name, the last counts.
  static void write_by_criterion(std::string_view key, const AuctionTerms& terms, const std::vector<Millionths>& values,
                                 JsonSink& sink) {
    sink.key(key);
    sink.begin_object();
    const auto criteria = std::span(terms.criteria).first(std::min(terms.criteria.size(), values.size()));
    for (std::size_t i = 0; i < criteria.size(); i++) {
      const auto same_name = [&](const Criterion& other) {
        const bool has_custom = other.of == Measure::custom || criteria[i].of == Measure::custom;
        return has_custom ? conclave::name(other) == conclave::name(criteria[i]) : other.of == criteria[i].of;
      };
      if (std::ranges::any_of(criteria.first(i), same_name)) continue;
      std::size_t last = criteria.size() - 1;
      while (!same_name(criteria[last])) last--;
      sink.member(conclave::name(criteria[i]), units(values[last]));
    }
    sink.end();
  }

  const Roster& roster_;
  AuctionLedger ledger_;
  TaskExecutions executions_;
  AuctionWaste waste_;
  MarketWelfare welfare_;
  ScoredBidReader scored_;
  std::map<std::string, std::uint64_t> sales_in_turn_;  ///< The key is the name of the sellers' group.
  std::shared_ptr<const CapabilityAssessed> last_assessment_;
  AuctionMap<Auction> auctions_;            ///< those that are listed
  std::map<Name, Call> latest_;             ///< by auctioneer and task
  std::map<Name, std::vector<Work>> work_;  ///< likewise, for the tasks of listed auctions
  std::uint64_t awards_ = 0;
  TaskObserver task_observer_{*this};
  ObserverList task_routes_;
  Subscription computations_;
  Subscription demand_;
};

const bool registered =
    OutcomeCatalog::add<AuctionOutcome>({.name = "auction",
                                         .family = "auction",
                                         .summary = "bids, scores, winners and why, payments, welfare and its optimum",
                                         .traits = {.idle_when_silent = true}});

}  // namespace
}  // namespace conclave
