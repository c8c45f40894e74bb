#include "protocols/hierarchy/team.hpp"

#include <algorithm>

namespace conclave {

namespace {

constexpr std::uint32_t kKinds = 32;

/// Somebody's speed is corrected when its work takes so many halves of the time that was expected, or the other way
/// round.
constexpr std::int64_t kHalvesOff = 3;

/// Nobody is late with a task who takes less than so many times what it should take: machines are shared, and
/// estimates are off.
constexpr std::int64_t kTimesExpected = 3;

/// Bytes that travel for a task.
std::uint64_t volume(const HierarchyDelegate& order) {
  return order.task.bytes + bytes_taken(order.task);
}

/// By kind of task: a count. Most have few kinds, and a team may have thousands of reports.
std::uint32_t count_at(const std::vector<std::uint32_t>& counts, std::uint32_t kind) {
  return kind < counts.size() ? counts[kind] : 0;
}
std::uint32_t& counted(std::vector<std::uint32_t>& counts, std::uint32_t kind) {
  if (kind >= counts.size()) counts.resize(kind + 1);
  return counts[kind];
}

}  // namespace

void Team::reset(const View& view, const std::vector<OrgNode>& nodes, const std::set<AgentId>& kept) {
  std::map<AgentId, Report> before = std::exchange(reports_, {});
  workers_ = 0;
  workforce_.clear(), loads_.clear(), queued_.clear();
  std::vector<AgentId> branch(nodes.size(), kNobody);  // by node: the report at or above it
  for (std::uint32_t i = 1; i < nodes.size(); i++) {
    const OrgNode& node = nodes[i];
    branch[i] = node.parent == 0 ? node.holder : branch[node.parent];
    Report& report = reports_[branch[i]];
    report.members++;
    if (node.parent == 0) report.link = node.link;
    if (node.skills == 0) continue;
    report.workers++, workers_++;
    for (std::uint32_t kind = 0; kind < kKinds; kind++)
      if (node.skills >> kind & 1) counted(report.by_kind, kind)++;
    workforce_.add(node.holder, {index(branch[i]), node.skills, std::max<std::uint64_t>(1, node.speed), node.paces},
                   view.now);
  }
  for (auto& [agent, old] : before) {
    const auto still = reports_.find(agent);
    if (still == reports_.end()) {
      for (const auto& [name, given] : old.given) {
        given_--, moved_ += volume(*given.order);
        wait_again(given);
      }
      continue;
    }
    still->second.missed = std::move(old.missed);
    if (kept.contains(agent)) {
      still->second.joined = old.joined;
      still->second.members_joined = old.members_joined;
      still->second.settled = old.settled;
      still->second.inherited = std::move(old.inherited);
    }
    for (auto& [name, given] : old.given) {
      count_given(still->second, *given.order, true);
      Load& load = loads_[given.worker];
      load.tasks++, load.backlog += given.takes;
      workforce_.set_free(given.worker, load.due = view.now + load.backlog);
      given.at = std::max(given.at, view.now), given.before = {},
      given.moved_before = moved_;  // time for it begins anew
      still->second.had += given.takes;
      still->second.given.emplace(name, std::move(given));
    }
  }
}

void Team::disband() {
  const std::uint64_t numbered = transfers_;
  *this = Team(rules_, transfer_);
  transfers_ = numbered;
}

std::vector<AgentId> Team::reports() const {
  std::vector<AgentId> all;
  for (const auto& [agent, report] : reports_) all.push_back(agent);
  return all;
}

bool Team::note_joined(const View& view, AgentId agent, std::uint32_t members, const std::vector<TaskName>& held) {
  const auto known = reports_.find(agent);
  if (known == reports_.end()) return false;
  const std::size_t waiting_before = queue_.size();
  Report& report = known->second;
  report.joined = true;
  report.members_joined = members;
  // What it had been given and does not have never reached it, or went down with somebody: it waits again.
  for (auto given = report.given.begin(); given != report.given.end();) {
    if (given->second.waits || given->second.transfer > 0 ||
        std::binary_search(held.begin(), held.end(), given->first)) {
      ++given;
      continue;
    }
    const Given lost = given->second;
    given = take(view, report, given);
    wait_again(lost);
  }
  const bool lost_some = queue_.size() > waiting_before;
  // What it has that waits here need not be given to anybody else.
  for (auto waiting = queue_.begin(); waiting != queue_.end();) {
    if (!std::binary_search(held.begin(), held.end(), waiting->second->name)) {
      ++waiting;
      continue;
    }
    const HierarchyDelegate& order = *waiting->second;
    const auto there = [&](std::uint32_t) { return view.now; };
    give(view, agent, waiting->second, workforce_.soonest(work_of(order), {index(agent)}, kFarFuture, there));
    report.given.at(order.name).waits = false;
    waiting = queue_.erase(waiting);
  }
  note_held(agent, held);
  return lost_some;
}

void Team::note_held(AgentId agent, const std::vector<TaskName>& held) {
  const auto known = reports_.find(agent);
  if (known == reports_.end()) return;
  known->second.inherited = held;
  std::erase_if(known->second.inherited, [&](TaskName name) { return held_.contains(name); });
}

std::vector<TaskName> Team::held() const {
  std::set<TaskName> all = held_;
  for (const auto& [agent, report] : reports_)
    if (report.joined) all.insert(report.inherited.begin(), report.inherited.end());
  return {all.begin(), all.end()};
}

bool Team::all_joined() const {
  return std::all_of(reports_.begin(), reports_.end(), [](const auto& each) { return each.second.joined; });
}

std::uint32_t Team::members() const {
  std::uint32_t total = 1;
  for (const auto& [agent, report] : reports_) total += report.members_joined;
  return total;
}

// Who gets what.

void Team::enqueue(const OrderPtr& order) {
  if (held_.insert(order->name).second) wait(order);
}

bool Team::has_room(const Report& report, const HierarchyDelegate& order) const {
  if (order.kind != OrderKind::by_role || order.task.kind == kNoSkill)
    return report.given.size() < std::uint64_t{rules_.window} * report.workers;
  const std::uint32_t kind = order.task.kind;
  return count_at(report.given_by_kind, kind) < std::uint64_t{rules_.window} * count_at(report.by_kind, kind);
}

bool Team::anybody_has_room(const HierarchyDelegate& order) const {
  return std::any_of(reports_.begin(), reports_.end(),
                     [&](const auto& each) { return each.second.joined && has_room(each.second, order); });
}

std::uint64_t Team::missing_bytes(const HierarchyDelegate& order, AgentId agent) const {
  std::uint64_t bytes = 0;
  for (std::size_t i = 0; i < order.task.after.size() && i < order.task.takes.size(); i++) {
    const auto result = results_.find({order.name.job, order.task.after[i]});
    if (result == results_.end() || !result->second.there.contains(agent)) bytes += order.task.takes[i];
  }
  return bytes;
}

/// Whether something that the task needs is on its way to that report with another one.
bool Team::any_coming(const HierarchyDelegate& order, AgentId agent) const {
  return std::any_of(order.task.after.begin(), order.task.after.end(), [&](std::uint32_t before) {
    const auto result = results_.find({order.name.job, before});
    return result != results_.end() && result->second.coming.contains(agent);
  });
}

Workforce::Work Team::work_of(const HierarchyDelegate& order) {
  const bool by_role = order.kind == OrderKind::by_role && order.task.kind != kNoSkill;
  return {order.task.flops, order.task.kind, by_role};
}

/// Whether it has been planned who does the task, and it can be done so.
bool Team::follows_plan(const HierarchyDelegate& order) const {
  return order.only != kNobody && workforce_.can(order.only, work_of(order)) && !misjudged_.contains(order.only);
}

Workforce::Choice Team::soonest(const View& view, const HierarchyDelegate& order, AgentId but, bool now) {
  const std::uint64_t all = missing_bytes(order, kNobody);
  std::vector<std::uint32_t> near;  // who has some of the data
  if (all > kBulkBytes)
    for (const std::uint32_t before : order.task.after)
      if (const auto result = results_.find({order.name.job, before}); result != results_.end())
        for (const AgentId agent : result->second.there)
          if (has(agent)) near.push_back(index(agent));
  std::sort(near.begin(), near.end());
  near.erase(std::unique(near.begin(), near.end()), near.end());
  const auto arrival_of = [&](std::uint64_t bytes) {
    const std::uint64_t before = bytes > kBulkBytes ? leaving_bytes_ : 0;
    return view.now + rules_.latency + transfer_time(before + bytes, rules_.bandwidth);
  };
  const Time there = arrival_of(all);
  const auto arrival = [&](std::uint32_t branch) {
    const AgentId agent = conclave::agent(branch);
    const Report& report = reports_.at(agent);
    if (agent == but || !report.joined || report.missed.contains(order.name)) return kFarFuture;
    if (now && !has_room(report, order)) return kFarFuture;
    return std::binary_search(near.begin(), near.end(), branch) ? arrival_of(missing_bytes(order, agent)) : there;
  };
  if (but == kNobody && !now && follows_plan(order))
    if (const Time at = arrival(workforce_.kind(order.only).branch); at != kFarFuture)
      return workforce_.of(order.only, work_of(order), at);
  for (;;) {
    const Workforce::Choice choice = workforce_.soonest(work_of(order), near, there, arrival);
    if (choice.worker == kNobody) return choice;
    const Load& load = loads_[choice.worker];
    if (load.tasks == 0 || choice.free >= view.now) return choice;
    // It should be free by now and is not: so late as it is, it may be once more.
    workforce_.set_free(choice.worker, view.now + std::max(view.now - load.due, Duration(1)));
  }
}

/// Where all have kept a task too long, they may try it again. False if nobody has.
bool Team::forgive(TaskName name) {
  std::size_t forgiven = 0;
  for (auto& [agent, report] : reports_) forgiven += report.missed.erase(name);
  return forgiven > 0;
}

bool Team::has_room_for(const Workforce::Choice& choice, const HierarchyDelegate& order) const {
  return choice.worker == kNobody || has_room(reports_.at(agent(choice.branch)), order);
}

/// The best has its fill. If another would have the task done hardly later, it need not wait: what waits for the very
/// best again and again is overtaken by what is less urgent.
Workforce::Choice Team::or_now(const View& view, const HierarchyDelegate& order, const Workforce::Choice& best) {
  if (follows_plan(order)) return best;
  const Workforce::Choice other = soonest(view, order, kNobody, true);
  const bool hardly_later = other.worker != kNobody && (other.done - view.now) / 11 <= (best.done - view.now) / 10;
  return hardly_later ? other : best;
}

std::vector<OrderPtr> Team::dispatch(const View& view, Epoch epoch, Outbox& out) {
  if (reports_.empty()) return give_away_all();
  std::vector<OrderPtr> own;
  std::set<std::pair<OrderKind, std::uint32_t>> hopeless;
  std::vector<std::pair<AgentId, Time>> reserved;  // workers for whom something waits, and when they are free
  for (auto waiting = queue_.begin(); waiting != queue_.end() && !full();) {
    const OrderPtr order = waiting->second;
    const auto what = std::pair(order->kind, order->task.kind);
    if (hopeless.contains(what) || pausing_.contains(order->name)) {
      ++waiting;
      continue;
    }
    const Workforce::Choice best = soonest(view, *order, kNobody, false);
    const Workforce::Choice choice = has_room_for(best, *order) ? best : or_now(view, *order, best);
    if (choice.worker == kNobody) {
      if (forgive(order->name)) continue;
      hopeless.insert(what);
      ++waiting;
      continue;
    }
    const AgentId to = agent(choice.branch);
    Report& report = reports_.at(to);
    if (!has_room(report, *order)) {
      if (!anybody_has_room(*order)) hopeless.insert(what);
      reserved.emplace_back(choice.worker, choice.free);
      workforce_.set_free(choice.worker, choice.done);
      ++waiting;
      continue;
    }
    waiting = queue_.erase(waiting);
    if (order->kind == OrderKind::by_manager && report.members == 1) {
      held_.erase(order->name);
      own.push_back(order);
      continue;
    }
    give(view, to, order, choice);
  }
  send_waiting(view, epoch, out);
  for (auto each = reserved.rbegin(); each != reserved.rend(); ++each) workforce_.set_free(each->first, each->second);
  return own;
}

void Team::dispatch_again(const View& view, Epoch epoch, Outbox& out) {
  if (!queue_.empty() || given_ >= workers_) return;
  std::vector<std::tuple<Duration, TaskName, AgentId>> late;  // what is expected to take longest, and who has it
  for (const auto& [agent, report] : reports_)
    for (const auto& [name, given] : report.given) {
      if (given.over || given.finished || doubled_.contains(name) || given.order->kind == OrderKind::by_manager)
        continue;
      if (given.due >= view.now && follows_plan(*given.order)) continue;  // it is as it should be
      late.emplace_back(given.due < view.now ? view.now - given.due : given.due - view.now, name, agent);
    }
  std::sort(late.rbegin(), late.rend());
  for (const auto& [left, name, holder] : late) {
    const Given& given = reports_.at(holder).given.at(name);
    const OrderPtr order = given.order;
    const Workforce::Choice choice = soonest(view, *order, holder, false);
    if (choice.worker == kNobody || (choice.done - view.now) * 5 > left * 4) continue;
    const bool under_way = given.due - given.takes <= view.now;  // then only who has nothing else to do helps
    if (under_way && loads_[choice.worker].tasks > 0) continue;
    const AgentId to = agent(choice.branch);
    if (!has_room(reports_.at(to), *order) || reports_.at(to).given.contains(name)) continue;
    doubled_.insert(name);
    give(view, to, order, choice);
  }
  send_waiting(view, epoch, out);
}

void Team::give(const View& view, AgentId agent, const OrderPtr& order, const Workforce::Choice& choice) {
  Report& report = reports_.at(agent);
  report.given.emplace(order->name, Given{.order = order,
                                          .at = view.now,
                                          .before = report.over,
                                          .moved_before = moved_,
                                          .worker = choice.worker,
                                          .takes = choice.takes,
                                          .due = choice.done});
  count_given(report, *order, true);
  report.had += choice.takes;
  given_++, to_move_ += volume(*order);
  const std::uint64_t bytes = missing_bytes(*order, agent);
  leaving_.push_back({agent, order->name, bytes});
  leaving_bytes_ += bytes;
  if (choice.worker == kNobody) return;
  Load& load = loads_[choice.worker];
  load.tasks++, load.backlog += choice.takes, load.due = choice.done;
  workforce_.set_free(choice.worker, choice.done);
}

void Team::send_waiting(const View& view, Epoch epoch, Outbox& out) {
  for (auto next = leaving_.begin(); next != leaving_.end();) {
    const auto report = reports_.find(next->to);
    const auto given = report == reports_.end() ? GivenTasks::iterator() : report->second.given.find(next->name);
    if (report != reports_.end() && given != report->second.given.end() && given->second.waits) {
      const HierarchyDelegate& order = *given->second.order;
      const bool bulk = missing_bytes(order, next->to) > kBulkBytes;
      if (any_coming(order, next->to) || (bulk && link_taken_ >= rules_.bandwidth.bits_per_second)) {
        ++next;
        continue;
      }
      given->second.at = view.now;
      hand_over(next->to, given->second, epoch, out);
    }
    leaving_bytes_ -= next->bytes;
    next = leaving_.erase(next);
  }
}

/// Sends the order with the data that the report has not got.
void Team::hand_over(AgentId agent, Given& given, Epoch epoch, Outbox& out) {
  const std::uint64_t bytes = missing_bytes(*given.order, agent);
  std::vector<Filler> input = payload(bytes);
  if (given.order->epoch != epoch || given.order->input != input) {
    HierarchyDelegate copy = *given.order;
    copy.epoch = epoch;
    copy.input = std::move(input);
    given.order = share(std::move(copy));
  }
  given.waits = given.finished = false;
  const bool bulk = send_data(agent, given.order, bytes, {.name = transfer_, .id = transfers_ + 1}, out);
  for (const std::uint32_t before : given.order->task.after) {
    Whereabouts& result = results_[{given.order->name.job, before}];
    if (!result.there.contains(agent)) (bulk ? result.coming : result.there).insert(agent);
  }
  if (!bulk) return;
  given.transfer = ++transfers_;
  const std::uint64_t whole = rules_.bandwidth.bits_per_second, link = reports_.at(agent).link;
  const Shipment& shipment =
      under_way_[given.transfer] = {agent, given.order, link == 0 ? whole : std::min(link, whole)};
  link_taken_ += shipment.share;
}

void Team::arrived(const View& view, const WorkFinished& transfer, Epoch epoch, Outbox& out) {
  const auto known = under_way_.extract(transfer.key.id);
  if (!known) return;
  const Shipment& shipment = known.mapped();
  const TaskName name = shipment.order->name;
  link_taken_ -= shipment.share;
  for (const std::uint32_t before : shipment.order->task.after) {
    const auto result = results_.find({name.job, before});
    if (result != results_.end() && result->second.coming.erase(shipment.to) > 0 && transfer.completed)
      result->second.there.insert(shipment.to);
  }
  if (const auto report = reports_.find(shipment.to); report != reports_.end()) {
    const auto given = report->second.given.find(name);
    if (given != report->second.given.end() && given->second.transfer == transfer.key.id)
      given->second.transfer = 0, given->second.at = view.now;
  }
  send_waiting(view, epoch, out);
}

void Team::restart(const View& view) {
  pausing_.clear(), under_way_.clear();
  link_taken_ = 0;
  for (auto& [name, result] : results_) result.coming.clear();
  for (auto& [agent, report] : reports_) {
    report.settled = view.now;
    for (auto& [name, given] : report.given) given.transfer = 0, given.at = view.now;  // time for all begins anew
  }
}

void Team::count_given(Report& report, const HierarchyDelegate& order, bool more) {
  if (order.task.kind >= kKinds) return;
  std::uint32_t& given = counted(report.given_by_kind, order.task.kind);
  more ? given++ : given--;
}

// What comes back.

bool Team::note_finished(AgentId agent, TaskName name) {
  const auto report = reports_.find(agent);
  if (report == reports_.end()) return false;
  const auto given = report->second.given.find(name);
  return given != report->second.given.end() && !std::exchange(given->second.finished, true);
}

bool Team::settle(const View& view, AgentId agent, const HierarchyResult& result, Outbox& out) {
  const auto known = reports_.find(agent);
  if (known == reports_.end()) return true;
  Report& report = known->second;
  report.settled = view.now;
  std::erase(report.inherited, result.name);
  if (result.completed) results_[result.name].there.insert(agent);
  const auto given = report.given.find(result.name);
  if (given == report.given.end()) return true;
  const bool over = given->second.over;
  if (result.completed) learn(result.worker, *given->second.order, result.elapsed);
  const auto last = finished_.find(result.worker);
  if (last != finished_.end() && given->second.at < last->second &&
      missing_bytes(*given->second.order, kNobody) <= kBulkBytes)
    queued_[result.worker]++;
  finished_[result.worker] = view.now;
  take(view, report, given);
  if (over) return false;
  const bool another = doubled_.erase(result.name) > 0;
  if (another && !result.completed) return false;  // somebody else is at it
  held_.erase(result.name);
  if (another) call_off_copies(view, result.name, result.epoch, out);
  return true;
}

/// Whoever else has the task need not do it.
void Team::call_off_copies(const View& view, TaskName name, Epoch epoch, Outbox& out) {
  for (auto& [other, theirs] : reports_) {
    const auto same = theirs.given.find(name);
    if (same == theirs.given.end()) continue;
    const Given& late = same->second;
    const bool works = theirs.members == 1 && !late.waits && late.transfer == 0 && !late.finished;
    if (works && late.due < view.now) learn(other, *late.order, late.takes + (view.now - late.due));
    same->second.over = true;
    if (!rules_.recalls) continue;
    take(view, theirs, same);
    HierarchyRecall recall;
    recall.epoch = epoch;
    recall.names = {name};
    out.send(other, share(std::move(recall)));
  }
}

void Team::recall(const View& view, TaskName name, Outbox& out) {
  withdraw(name);
  for (auto& [agent, report] : reports_) {
    const auto given = report.given.find(name);
    if (given == report.given.end()) continue;
    HierarchyRecall recall;
    recall.epoch = given->second.order->epoch;
    recall.names = {name};
    take(view, report, given);
    out.send(agent, share(std::move(recall)));
  }
  held_.erase(name), doubled_.erase(name);
}

Team::GivenTasks::iterator Team::take(const View& view, Report& report, GivenTasks::iterator given) {
  count_given(report, *given->second.order, false);
  report.over += given->second.takes;
  given_--, moved_ += volume(*given->second.order);
  unload(view, given->second);
  return report.given.erase(given);
}

void Team::wait_again(const Given& given) {
  if (!given.over && doubled_.erase(given.order->name) == 0) wait(given.order);
}

void Team::unload(const View& view, const Given& given) {
  const auto known = loads_.find(given.worker);
  if (known == loads_.end() || known->second.tasks == 0) return;
  Load& load = known->second;
  load.tasks--, load.backlog -= given.takes;
  workforce_.set_free(given.worker, load.due = view.now + load.backlog);
}

/// Corrects what is believed of the speed of a worker who has taken so long, or who is still at it.
void Team::learn(AgentId worker, const HierarchyDelegate& order, Duration taken) {
  if (order.kind != OrderKind::by_role || !workforce_.has(worker)) return;
  const Workforce::Kind& kind = workforce_.kind(worker);
  Load& load = loads_[worker];
  load.expected += work_time(order.task.flops, kind.speed_at(order.task.kind));
  load.taken += taken;
  const bool slower = load.taken * 2 > load.expected * kHalvesOff, faster = load.expected * 2 > load.taken * kHalvesOff;
  if ((!slower && !faster) || load.taken.count() == 0) return;
  const double share = static_cast<double>(load.expected.count()) / static_cast<double>(load.taken.count());
  workforce_.set_speed(worker, static_cast<std::uint64_t>(static_cast<double>(kind.speed) * share) + 1);
  load.expected = load.taken = {};
  misjudged_.insert(worker);
}

std::vector<TaskName> Team::take_back(const View& view, AgentId agent, std::uint64_t incident) {
  std::vector<TaskName> names;
  const auto known = reports_.find(agent);
  if (known == reports_.end()) return names;
  GivenTasks& all = known->second.given;
  for (auto given = all.begin(); given != all.end();) {
    const Given lost = given->second;
    names.push_back(given->first);
    given = take(view, known->second, given);
    wait_again(lost);
    pausing_[names.back()] = incident;
  }
  return names;
}

void Team::end_pause(std::uint64_t incident) {
  std::erase_if(pausing_, [&](const auto& each) { return each.second == incident; });
}

void Team::exclude(AgentId agent) {
  if (const auto known = reports_.find(agent); known != reports_.end()) known->second.joined = false;
}

bool Team::joined(AgentId agent) const {
  const auto known = reports_.find(agent);
  return known != reports_.end() && known->second.joined;
}

void Team::replace_lost(const View& view, AgentId agent, const std::vector<TaskName>& held, Time before, Epoch epoch,
                        Outbox& out) {
  const auto known = reports_.find(agent);
  if (known == reports_.end()) return;
  for (auto& [name, given] : known->second.given) {
    if (given.transfer > 0 || given.waits || given.at >= before || std::binary_search(held.begin(), held.end(), name))
      continue;
    given.at = view.now;
    hand_over(agent, given, epoch, out);
  }
}

/// A worker begins with a task when it is done with the one before. Of a manager it is not known with what those below
/// it are busy: a task may have to wait there for all that was there when it came, or has come since.
std::vector<TaskName> Team::take_overdue(const View& view, AgentId agent, Duration most) {
  std::vector<TaskName> names;
  const auto known = reports_.find(agent);
  if (known == reports_.end() || !known->second.joined) return names;
  Report& report = known->second;
  std::vector<std::pair<Time, TaskName>> there;
  for (const auto& [name, given] : report.given)
    if (!given.waits && given.transfer == 0) there.emplace_back(given.at, name);
  std::sort(there.begin(), there.end());
  const auto workers = std::max<std::int64_t>(1, report.workers);
  Time due = report.settled;
  for (const auto& [at, name] : there) {
    const auto given = report.given.find(name);
    const Given late = given->second;
    const bool works = report.members == 1;
    const Duration work = works ? late.takes : (report.had - late.before) / workers;
    due = (works ? std::max(due, at) : at) + std::max(most, work * kTimesExpected);
    // Data of all share the links; those of a team may take another way than this one's.
    const Duration on_the_way = transfer_time(to_move_ - late.moved_before, rules_.bandwidth) * (works ? 1 : 3);
    if (due + on_the_way >= view.now) continue;
    names.push_back(name);
    report.missed.insert(name);
    take(view, report, given);
    wait_again(late);
  }
  return names;
}

std::vector<OrderPtr> Team::take_hopeless() {
  std::vector<std::uint32_t> holders(kKinds);
  for (const auto& [agent, report] : reports_)
    for (std::uint32_t kind = 0; kind < kKinds; kind++) holders[kind] += count_at(report.by_kind, kind);
  std::vector<OrderPtr> orders;
  for (auto waiting = queue_.begin(); waiting != queue_.end();) {
    const HierarchyDelegate& order = *waiting->second;
    const std::uint32_t kind = order.task.kind;
    if (order.kind != OrderKind::by_role || (kind == kNoSkill ? workers_ > 0 : kind < kKinds && holders[kind] > 0)) {
      ++waiting;
      continue;
    }
    orders.push_back(waiting->second);
    held_.erase(order.name);
    waiting = queue_.erase(waiting);
  }
  return orders;
}

void Team::withdraw(TaskName name) {
  const auto waits = [&](const auto& each) { return each.second->name == name; };
  if (!held_.contains(name)) return;
  const auto waiting = std::find_if(queue_.begin(), queue_.end(), waits);
  if (waiting == queue_.end()) return;
  queue_.erase(waiting);
  held_.erase(name);
}

std::vector<OrderPtr> Team::give_away_all() {
  std::vector<OrderPtr> orders;
  pausing_.clear();
  for (const auto& [rank, order] : std::exchange(queue_, {})) {
    orders.push_back(order);
    held_.erase(order->name);
  }
  return orders;
}

std::uint32_t Team::skills() const {
  std::uint32_t all = 0;
  for (const auto& [agent, report] : reports_)
    for (std::uint32_t kind = 0; kind < kKinds; kind++)
      all |= std::uint32_t{count_at(report.by_kind, kind) > 0} << kind;
  return all;
}

std::vector<OrderPtr> Team::give_away_half(std::uint32_t skills, const std::function<bool(TaskName)>& may_go) {
  std::vector<Rank> theirs;
  for (const auto& [rank, order] : queue_) {
    const std::uint32_t kind = order->task.kind;
    const bool able = order->kind != OrderKind::by_role || kind == kNoSkill || (kind < kKinds && (skills >> kind & 1));
    if (able && may_go(order->name)) theirs.push_back(rank);
  }
  std::vector<OrderPtr> orders;
  for (std::size_t half = theirs.size() / 2; half > 0; half--, theirs.pop_back()) {
    const auto waiting = queue_.find(theirs.back());
    orders.push_back(waiting->second);
    held_.erase(waiting->second->name);
    queue_.erase(waiting);
  }
  return orders;
}

void Team::forget(const View& view, std::uint64_t job) {
  held_.erase(held_.lower_bound({job, 0}), held_.lower_bound({job + 1, 0}));
  doubled_.erase(doubled_.lower_bound({job, 0}), doubled_.lower_bound({job + 1, 0}));
  results_.erase(results_.lower_bound({job, 0}), results_.lower_bound({job + 1, 0}));
  std::erase_if(queue_, [&](const auto& each) { return each.second->name.job == job; });
  for (auto& [agent, report] : reports_)
    for (auto given = report.given.lower_bound({job, 0}); given != report.given.end() && given->first.job == job;)
      given = take(view, report, given);
}

}  // namespace conclave
