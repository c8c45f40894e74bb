#include "observers/outcomes/auction/welfare.hpp"

#include <algorithm>
#include <cmath>
#include <set>
#include <utility>

#include "core/containers/prefetch.hpp"
#include "core/groups/group_stack.hpp"
#include "words/auction/best_assignment.hpp"
#include "words/auction/planned_abilities.hpp"
#include "words/auction/task_terms.hpp"

namespace conclave {

std::optional<double> MarketWelfare::Balance::gap() const {
  if (optimum == 0) return welfare() < 0 ? std::nullopt : std::optional(0.0);
  return static_cast<double>(optimum - welfare()) / static_cast<double>(optimum);
}

MarketWelfare::MarketWelfare(const RunFacts& facts, const AuctionTaskWork& work) : facts_(facts), work_(work) {
  for (const Group& group : facts.roster.groups()) {
    if (std::optional<TaskPlan> plan = task_plan(facts, group))
      plans_[group.agents.first] = std::make_shared<const TaskPlan>(std::move(*plan));
    if (std::vector<AuctionTerms> cycle = task_terms(facts, group); !cycle.empty())
      task_terms_[group.agents.first] = std::move(cycle);
    for (std::uint32_t rank = 0; const BidderAbility& planned : planned_abilities(facts, group))
      declare(group.agents[rank++], planned);
  }
}

void MarketWelfare::forget_results() {
  total_.reset();
  if (!gains_.empty()) gains_.clear();
}

void MarketWelfare::on_placed(AgentId bidder, const BidPlaced& bid) {
  forget_results();
  Task* task = tasks_.find({bid.auctioneer, bid.task});
  if (!task) return;

  // Bidders mostly answer a call in their order, and their declarations have left the cache since the last one.
  constexpr std::uint32_t kBiddersAhead = 4;
  if (const std::size_t later = std::as_const(positions_)[bidder] + kBiddersAhead; later < bidders_.size())
    prefetch_bytes(&bidders_[later], sizeof(Bidder));

  const TaskPlan& plan = *task->plan;
  const AuctionTerms& terms = terms_of({bid.auctioneer, bid.task}, plan);
  const std::optional<Ability> own =
      task->open ? ability(terms, *task->open, *task, bidder) : ability(terms, plan.task(bid.task), *task, bidder);
  if (const Ability said{bid.cost, bid.quality, bid.performance}; own != said) task->bids[bidder] = said;
}

bool MarketWelfare::reads_record(const RecordType& kind) const {
  return work_.reads_record(kind) ||
         is_kind_among<AuctionOpened, BidderAbility, TaskLeft, ContractEnded, BidderPaid, TaskClosed>(kind);
}

void MarketWelfare::observe(const Event& event) {
  forget_results();
  const auto update = [&](const Key& key, AgentId bidder, const auto& change) {
    if (Task* task = tasks_.find(key))
      change(*task, ability(terms_of(key, *task->plan), task->plan->task(key.second), *task, bidder));
  };

  if (event.record->as<AuctionOpened>()) {
    on_opened(event);
  } else if (const auto* declared = event.record->as<BidderAbility>()) {
    declare(event.agent, *declared);
  } else if (const auto* left = event.record->as<TaskLeft>(); left && left->executed) {
    update({left->auctioneer, left->task}, event.agent, [&](Task& task, const std::optional<Ability>& own) {
      task.cost += own.value_or(Ability()).cost;
      earned_[event.agent] -= own.value_or(Ability()).cost;
    });
  } else if (const auto* ended = event.record->as<ContractEnded>(); ended && ended->end == ContractEnd::fulfilled) {
    if (Task* task = tasks_.find({event.agent, ended->task})) task->delivered = ended->quality_delivered;
  } else if (const auto* paid = event.record->as<BidderPaid>()) {
    update({event.agent, paid->task}, paid->bidder, [&](Task& task, const std::optional<Ability>&) {
      task.paid += paid->amount;
      earned_[paid->bidder] += paid->amount;
    });
  } else if (const auto* closed = event.record->as<TaskClosed>()) {
    if (Task* task = tasks_.find({event.agent, closed->task})) task->open.reset();
    if (!closed->done) return;
    update({event.agent, closed->task}, closed->bidder, [&](Task& task, const std::optional<Ability>& own) {
      const AuctionTerms& terms = terms_of({event.agent, closed->task}, *task.plan);
      const auto rule = make_by_name<ScoringCatalog>(terms.scoring);
      Ability shown = own.value_or(Ability());
      shown.quality = task.delivered.value_or(shown.quality);
      task.worth = worth(terms, *rule, task.plan->task(closed->task), shown);
    });
  }
}

Duration MarketWelfare::planned_delay() const {
  Duration longest{};
  for (const auto& [auctioneer, plan] : plans_) longest = std::max(longest, plan->planned_delay);
  return longest;
}

void MarketWelfare::on_opened(const Event& event) {
  const auto& call = *event.record->as<AuctionOpened>();
  std::shared_ptr<const TaskPlan> plan = plan_of({event.agent, 0});
  if (!plan) {
    const auto describe = [tasks = call.tasks](std::uint64_t number) {
      return *std::ranges::find(tasks, number, &AuctionTask::number);
    };
    TaskPlan called{call.terms, {}, call.tasks.size(), describe};
    for (const AskedBidders& asked : call.bidders) called.bidders.push_back({asked.first, asked.count});
    plan = std::make_shared<const TaskPlan>(std::move(called));
  }

  for (const AuctionTask& task : call.tasks) {
    Task& account = tasks_[{event.agent, task.number}];
    account.plan = plan;
    account.auctioneer_key = facts_.roster.random_key(event.agent);
    account.open = std::make_shared<const AuctionTask>(plan->task(task.number));
    if (account.open->name == task.name) continue;

    account.plan = plan_for_row(event.agent, task, plan);
    account.open = std::make_shared<const AuctionTask>(account.plan->task(task.number));
  }
}

std::shared_ptr<const TaskPlan> MarketWelfare::plan_for_row(AgentId auctioneer, const AuctionTask& called,
                                                            const std::shared_ptr<const TaskPlan>& of_group) {
  const std::pair name(facts_.roster.group_of(auctioneer).agents.first, called.name);
  if (const auto known = row_plans_.find(name); known != row_plans_.end()) return known->second;

  // The first tasks of the plan take each row once.
  for (std::uint64_t row = 1; row <= of_group->times_until_due.size(); row++) {
    const AuctionTask described = of_group->task(row);
    if (described.name != called.name) continue;

    TaskPlan own = *of_group;
    own.terms = terms_of({auctioneer, row}, *of_group);
    own.times_until_due = {of_group->times_until_due[row - 1]};
    own.task = [described](std::uint64_t number) {
      AuctionTask task = described;
      task.number = number;
      return task;
    };
    return row_plans_[name] = std::make_shared<const TaskPlan>(std::move(own));
  }
  return of_group;
}

void MarketWelfare::declare(AgentId bidder, const BidderAbility& declared) {
  const Group& group = facts_.roster.group_of(bidder);
  const Value* options = facts_.estimate.options(group.name, group.protocol);

  price_orders_.clear();
  std::uint32_t& position = positions_[bidder];
  if (position == 0) {
    bidders_.resize(bidders_.size() + 1);
    position = static_cast<std::uint32_t>(bidders_.size());
  }

  bidders_[position - 1] = {.declared = declared,
                            .draws = bidder_draws(facts_.seed, facts_.roster.random_key(bidder)),
                            .slack = option_in<Factor>(options, "slack").value_or(Factor::of(1)).value(),
                            .margin = option_in<Duration>(options, "margin").value_or(Duration())};
}

const MarketWelfare::Bidder* MarketWelfare::find_bidder(AgentId bidder) const {
  const std::uint32_t position = positions_[bidder];
  return position == 0 ? nullptr : &bidders_[position - 1];
}

std::shared_ptr<const TaskPlan> MarketWelfare::plan_of(const Key& key) const {
  if (const auto task = tasks_.all().find(key); task != tasks_.all().end()) return task->second.plan;
  const auto plan = plans_.find(facts_.roster.group_of(key.first).agents.first);
  return plan == plans_.end() ? nullptr : plan->second;
}

const AuctionTerms& MarketWelfare::terms_of(const Key& key, const TaskPlan& plan) const {
  if (task_terms_.empty()) return plan.terms;
  const AgentId group = facts_.roster.group_of(key.first).agents.first;
  const auto cycle = task_terms_.find(group);
  const auto of_group = plans_.find(group);
  const bool has_one_row = of_group != plans_.end() && of_group->second.get() != &plan;
  if (cycle == task_terms_.end() || has_one_row) return plan.terms;
  return cycle->second[(key.second - 1) % cycle->second.size()];
}

std::optional<MarketWelfare::Ability> MarketWelfare::ability(const AuctionTerms& terms, const AuctionTask& task,
                                                             const Task& account, AgentId bidder) const {
  if (const auto bid = account.bids.find(bidder); bid != account.bids.end()) return bid->second;
  const Bidder* known = find_bidder(bidder);
  if (!known) return std::nullopt;

  const BidderAbility& declared = known->declared;
  const std::optional<Millionths> cost = declared.cost(known->draws, account.auctioneer_key, task);
  if (!cost) return std::nullopt;
  const DoneSo done = best_done(terms, *cost, declared.quality_at(task).value_or(0));
  return Ability{done.cost, done.quality, declared.performance};
}

bool MarketWelfare::is_eligible(const TaskPlan& plan, const AuctionTerms& terms, const AuctionTask& task,
                                AgentId bidder, const Ability& own) const {
  const auto excludes = [&](const Criterion& criterion) {
    if (criterion.of == Measure::quality) return own.quality < criterion.least || own.quality > criterion.most;
    return criterion.of == Measure::performance &&
           (criterion.better == Better::higher ? own.performance < criterion.least : own.performance > criterion.most);
  };
  if (own.quality < task.quality_least || std::ranges::any_of(terms.criteria, excludes)) return false;

  if (own.performance <= 0) return true;
  const double computing_s =
      static_cast<double>(task.operations) / std::max(1U, task.needed().cores) / static_cast<double>(own.performance);
  const std::vector<Duration>& until_due = plan.times_until_due;
  if (!until_due.empty() && computing_s > seconds(until_due[(task.number - 1) % until_due.size()])) return false;
  const Bidder* known = find_bidder(bidder);
  return known ? computing_s * known->slack <= seconds(task.within - known->margin)
               : computing_s <= seconds(task.within);
}

Millionths MarketWelfare::worth(const AuctionTerms& terms, const ScoringRule& rule, const AuctionTask& task,
                                const Ability& own) {
  const auto values_work = [](const Criterion& criterion) {
    return criterion.worth > 0 && (criterion.of == Measure::quality || criterion.of == Measure::performance);
  };
  if (!rule.quasi_linear() || std::ranges::none_of(terms.criteria, values_work)) return task.reserve;

  CriteriaMatrix measured(1, static_cast<Eigen::Index>(terms.criteria.size()));
  for (Eigen::Index column = 0; const Criterion& criterion : terms.criteria)
    measured(0, column++) = criterion.of == Measure::cost          ? own.cost
                            : criterion.of == Measure::quality     ? own.quality
                            : criterion.of == Measure::performance ? own.performance
                                                                   : criterion.least;
  return checked_scores(terms, rule, measured).total(0) + own.cost;
}

Millionths MarketWelfare::PriceOrder::cost_least(double price, const AuctionTask& task) const {
  // The margin covers the rounding errors, because TimeCost::of() multiplies in another order.
  constexpr double kMargin = 1 - 1e-9;
  const double time_cost = std::min(price * static_cast<double>(task.operations), static_cast<double>(kMillionthsMax));
  return *base_least + std::llround(kMargin * time_cost);
}

const MarketWelfare::PriceOrder& MarketWelfare::price_order(AgentRange group) const {
  constexpr double kSecondsPerHour = 3600;
  const auto [entry, is_new] = price_orders_.try_emplace({group.first, group.count}, PriceOrder());
  PriceOrder& order = entry->second;
  if (!is_new) return order;

  for (const AgentId id : group) {
    const Bidder* bidder = find_bidder(id);
    if (!bidder) continue;

    const BidderAbility& declared = bidder->declared;
    const TimeCost time = declared.time_cost.value_or(TimeCost());
    const double operations_per_hour = kSecondsPerHour * std::max(1.0, static_cast<double>(time.performance));
    order.bidders.emplace_back(static_cast<double>(time.price) / operations_per_hour, id);
    if (declared.known.any() || declared.way_cost < 0 || time.price < 0) order.base_least.reset();
    if (order.base_least) order.base_least = std::min(*order.base_least, declared.cost_least);
  }

  std::ranges::sort(order.bidders);
  return order;
}

MarketWelfare::Gains MarketWelfare::gains(const Key& key, const Task& account, bool has_failed, std::uint32_t at,
                                          std::vector<Pairing>* pairings) const {
  if (const auto known = gains_.find({key, has_failed}); !pairings && known != gains_.end()) return known->second;

  const TaskPlan& plan = *account.plan;
  const AuctionTask task = plan.task(key.second);
  const AuctionTerms& terms = terms_of(key, plan);
  const auto rule = make_by_name<ScoringCatalog>(terms.scoring);
  const bool only_cheapest = !pairings && !has_failed && !rule->quasi_linear();

  Gains found;
  const auto consider = [&](AgentId bidder) {
    const std::optional<Ability> own = ability(terms, task, account, bidder);
    if (!own || (only_cheapest && task.reserve - own->cost <= found.best)) return;
    if (!is_eligible(plan, terms, task, bidder, *own)) return;
    const Millionths gain = worth(terms, *rule, task, *own) - own->cost;
    if (pairings) pairings->push_back({index(bidder), at, gain});
    found.best = std::max(found.best, gain);
    found.gainers += has_failed && gain > 0;
  };

  for (const auto& [bidder, bid] : account.bids) consider(bidder);
  for (const AgentRange group : plan.bidders) {
    const PriceOrder& order = price_order(group);
    const bool has_bound = only_cheapest && order.base_least.has_value();
    for (const auto& [price, bidder] : order.bidders) {
      if (has_bound && task.reserve - order.cost_least(price, task) <= found.best) break;
      if (!account.bids.contains(bidder)) consider(bidder);
    }
  }

  constexpr std::size_t kCachedMost = 1000;  // the outcome lists about as many auctions, each with its optimum
  if (gains_.size() < kCachedMost) gains_[{key, has_failed}] = found;
  return found;
}

void MarketWelfare::add_lot(AgentId auctioneer, const std::vector<std::uint64_t>& numbers, Balance& balance,
                            const States& offered) const {
  const Millionths welfare_before = balance.welfare();
  std::vector<Pairing> pairings;
  Millionths best = 0;
  for (std::uint32_t at = 0; at < numbers.size(); at++) {
    const Key key{auctioneer, numbers[at]};
    const Task account = tasks_.all().contains(key)
                             ? tasks_.all().at(key)
                             : Task{.plan = plan_of(key), .auctioneer_key = facts_.roster.random_key(key.first)};
    balance.worth += account.worth;
    balance.paid += account.paid;
    balance.cost += account.cost;

    const WorkState state = offered.contains(key) ? offered.at(key) : work_.called().at(key).state;
    if (state == WorkState::cancelled) continue;
    balance.optimum_of_bids |= account.plan->task(key.second).calls.has_value();
    std::vector<Pairing> own;
    const Gains found = gains(key, account, state == WorkState::failed, at, numbers.size() > 1 ? &own : nullptr);

    // The other tasks of a lot of k take at most k - 1 bidders, so an optimum needs only each task's k best.
    const auto kept = own.begin() + std::min(std::ssize(own), std::ssize(numbers));
    std::ranges::partial_sort(own, kept, {}, [](const Pairing& each) { return std::pair(-each.gain, each.left); });
    pairings.insert(pairings.end(), own.begin(), kept);

    best = std::max(best, found.best);
    if (found.gainers > 0) balance.missed[key] += found.gainers;
  }

  if (numbers.size() > 1) best = best_assignment(pairings).gain;

  // A run can do better, if a retry gives a bidder a second task of the lot or an ineligible cheat is accepted.
  balance.optimum += std::max(best, balance.welfare() - welfare_before);
  balance.lots++;
}

const MarketWelfare::Balance& MarketWelfare::total(Time end) const {
  if (total_ && total_->first == end) return total_->second;

  States offered;
  work_.account().each_listed(end, [&](const WorkUnit& unit) {
    if (!plan_of({unit.owner, unit.number}) || unit.deferred) return;
    const bool lost = unit.state == WorkState::open && lost_by_owner(unit, work_.timeline(), end);
    for (std::uint64_t i = 0; i < unit.count; i++)
      offered[{unit.owner, unit.number + i}] = lost ? WorkState::failed : unit.state;
  });

  Balance balance;
  for (auto next = offered.begin(); next != offered.end();) {
    const Key first = next->first;
    const std::shared_ptr<const TaskPlan> plan = plan_of(first);
    // Whether the tasks that a lot has beyond its bidders are called again depends on the run, so a bound counts them.
    std::uint64_t bidders = 0;
    for (const AgentRange group : plan->bidders) bidders += group.count;
    const std::uint64_t size = plan->lot > bidders && offered.size() > plan->lot ? 1 : plan->lot;
    std::vector<std::uint64_t> lot;
    const auto joins = [&](const Key& task) { return task.first == first.first && plan_of(task) == plan; };
    for (; next != offered.end() && lot.size() < size && joins(next->first); ++next) lot.push_back(next->first.second);
    add_lot(first.first, lot, balance, offered);
  }
  return total_.emplace(end, std::move(balance)).second;
}

}  // namespace conclave
