#include "simulator/engine/platform/world.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <simgrid/kernel/resource/Model.hpp>
#include <simgrid/s4u.hpp>

#include "simulator/engine/platform/flow_corrections.hpp"
#include "simulator/engine/platform/flow_links.hpp"
#include "simulator/engine/platform/graph_platform.hpp"
#include "simulator/engine/platform/platform.hpp"
#include "simulator/engine/platform/simgrid_clock.hpp"
#include "simulator/engine/platform/timed_computations.hpp"
#include "simulator/engine/system/process_reuse.hpp"
#include "simulator/engine/system/solver_watch.hpp"

namespace conclave {

namespace {

namespace sg = simgrid::s4u;

/// SimGrid's seconds as ours. What lies beyond any run is never.
Time to_time(double seconds) {
  const double ns = seconds * 1e9;
  return ns < static_cast<double>(nanoseconds(kFarFuture)) ? Time(Duration(std::llround(ns))) : kNever;
}

Time simgrid_time() {
  return to_time(sg::Engine::get_clock());
}

/// Asking SimGrid would make it update the flow, whose end would then be rounded in another way.
double bytes_left_at(Time time, const simgrid::kernel::resource::Action& flow) {
  return flow.get_remains_no_update() - flow.get_last_value() * std::max(0.0, seconds(time) - flow.get_last_update());
}

/// Thrown through SimGrid's loop to leave it: the run is over, though activities may still be going on.
struct RunIsOver {};

/// The activities that SimGrid runs for us.
class World {
 public:
  World(const std::vector<sg::Host*>& hosts, const LowestSpeeds& lowest_speeds, Simulation& simulation,
        Executor& executor)
      : hosts_(hosts),
        lowest_speeds_(lowest_speeds),
        executor_(executor),
        meter_(simulation.meters.host_meter),
        flow_meter_(simulation.meters.flow_meter),
        links_(simulation),
        corrections_(simulation.scenario.network.fluid == FluidModel::equal),
        changing_links_(simulation.topology.changing_links) {}

  FlowLinks& links() { return links_; }
  FlowMeter& flow_meter() { return flow_meter_; }
  std::size_t flows() const { return flows_; }
  FlowCorrections& corrections() { return corrections_; }
  void read_energy(const sg::Host& host) { meter_.read_energy(host, simgrid_time()); }

  /// Corrects the flows after a step of SimGrid.
  void correct_flows() {
    corrections_.resume_after_latency();

    const Time step_began = std::exchange(corrected_at_, simgrid_time());
    if (flows_ == 0 || !changing_links_.changes_latency_between(step_began, corrected_at_)) return;
    std::vector<simgrid::kernel::resource::Action*> flows;
    for (const auto& [ticket, live] : live_)
      if (live.action && !live.route.empty()) flows.push_back(live.action);
    corrections_.restore_equal_shares(flows);
  }

  /// What is still going on when the run is over is called off. True if there was anything.
  bool call_off() {
    tickets_.clear();
    flows_ = 0;
    while (!timed_.empty()) {
      const StartCompute rest = timed_.take(timed_.next(), simgrid_time());
      executor_.finished(rest.ticket, kNever, false, rest.flops);
    }
    for (const auto& [ticket, live] : std::exchange(live_, {})) {
      if (live.computes) executor_.finished(ticket, kNever, false, flops_left(live));
      live.activity->cancel();
      ended_.push_back(live.activity);
    }
    return !ended_.empty();
  }

  bool computes() const {
    return !timed_.empty() || std::ranges::any_of(live_, [](const auto& entry) { return entry.second.computes; });
  }

  Time next_timed_end() const { return timed_.next_end(); }
  /// SimGrid's clock is about to move to this time, which it may only approximate.
  void expect_time(Time at) { expected_ = at; }
  void finish_timed_computations() {
    while (!timed_.empty() && timed_.next_end() <= expected_) stop_timed(timed_.next(), timed_.next_end());
  }

  void carry_out_requests() {
    for (const WorldRequest& request : std::exchange(executor_.requests(), {})) carry_out(request);
  }

  void carry_out(const WorldRequest& request) {
    std::visit(Overload{
                   [&](const StartCompute& wanted) { start(wanted); },
                   [&](const StartFlow& wanted) { start(wanted); },
                   [&](const StopActivity& wanted) { stop(wanted.ticket); },
                   [&](const SwitchHost& wanted) { flip(wanted); },
                   [&](const SwitchLink& wanted) { flip(wanted); },
                   [&](const LimitLinks&) { links_.hold_to_limits(executor_.now()); },
               },
               request);
  }

  void on_completion(const sg::Activity& activity) {
    const auto known = tickets_.find(&activity);
    if (known == tickets_.end()) return;
    const Ticket ticket = known->second;
    const bool completed = activity.get_state() == sg::Activity::State::FINISHED;
    const std::uint64_t left = completed ? 0 : live_.at(ticket).left_at_failure;
    forget(ticket, left);
    executor_.finished(ticket, to_time(sg::Engine::get_clock()), completed, left);
  }

  /// SimGrid still uses an activity while it reports its completion: it is let go afterwards.
  void let_go_of_ended() { ended_.clear(); }

 private:
  struct Live {
    sg::ActivityPtr activity;
    bool computes;
    FlowLinks::Places links{};
    std::vector<sg::Link*> route{};
    std::uint64_t left_at_failure = UINT64_MAX;           ///< SimGrid does not tell it afterwards
    std::uint32_t host = 0;                               ///< of a computation
    int threads = 1;                                      ///< likewise
    simgrid::kernel::resource::Action* action = nullptr;  ///< It is null for a computation.
  };

  /// True if the activity has ended at this instant, and SimGrid has not reported that yet.
  static bool has_just_finished(const sg::Activity& activity) {
    for (simgrid::kernel::resource::Model* model : sg::Engine::get_instance()->get_all_models())
      for (const simgrid::kernel::resource::Action& action : *model->get_finished_action_set())
        if (action.get_activity() == activity.get_impl()) return true;
    return false;
  }

  /// Of a flow, the bytes. SimGrid aborts if it is asked about a computation that has just finished.
  static std::uint64_t flops_left(const Live& live) {
    if (live.computes && has_just_finished(*live.activity)) return 0;
    return static_cast<std::uint64_t>(std::min(live.activity->get_remaining() + 0.5, 1.8e19));
  }

  void remember(Ticket ticket, Live&& live) {
    tickets_.emplace(live.activity.get(), ticket);
    if (!live.computes) flows_++;
    live_.emplace(ticket, std::move(live));
  }

  /// Its completion is not reported any more.
  sg::Activity& forget(Ticket ticket, std::uint64_t left) {
    Live live = std::move(live_.extract(ticket).mapped());
    tickets_.erase(live.activity.get());
    links_.give_back(live.links);
    if (!live.computes) flows_--;
    if (!live.computes) flow_meter_.end(ticket, static_cast<double>(left), simgrid_time());
    if (live.computes) meter_.change_load(live.host, -live.threads, simgrid_time());
    return *ended_.emplace_back(std::move(live.activity));
  }

  /// A computation that ends at this very instant is complete.
  void stop(Ticket ticket) {
    if (timed_.has(ticket)) return stop_timed(ticket, executor_.now());
    const std::uint64_t left = flops_left(live_.at(ticket));
    const bool completed = live_.at(ticket).computes && left == 0;
    forget(ticket, left).cancel();
    executor_.finished(ticket, executor_.now(), completed, left);
  }

  void stop_timed(Ticket ticket, Time at) {
    const StartCompute rest = timed_.take(ticket, at);
    meter_.change_load(rest.host, -static_cast<int>(rest.threads), simgrid_time());
    executor_.finished(ticket, at, rest.flops == 0, rest.flops);
  }

  /// SimGrid gets a computation only if it shares cores, if its host's speed can change, or if energy is measured.
  void start(const StartCompute& wanted) {
    const sg::Host* host = hosts_[wanted.host];
    if (!host->is_on()) return executor_.finished(wanted.ticket, executor_.now(), false, wanted.flops);

    const auto threads = static_cast<int>(wanted.threads);
    const bool is_steady = !meter_.meters_energy() && !lowest_speeds_.contains(host->get_name());
    const bool has_cores = meter_.free_cores(wanted.host) >= threads;
    meter_.change_load(wanted.host, threads, simgrid_time());
    if (is_steady && has_cores) return timed_.begin(wanted, host->get_speed(), executor_.now());

    hand_to_simgrid(wanted.host);
    execute(wanted);
  }

  void hand_to_simgrid(std::uint32_t host) {
    for (const Ticket ticket : timed_.on_host(host)) execute(timed_.take(ticket, executor_.now()));
  }

  void execute(const StartCompute& wanted) {
    sg::Host* host = hosts_[wanted.host];
    const sg::ExecPtr exec = sg::Exec::init();
    const auto threads = static_cast<int>(wanted.threads);
    exec->set_flops_amount(static_cast<double>(wanted.flops) / threads)->set_host(host);  // for each thread
    if (threads > 1) exec->set_thread_count(threads);
    remember(wanted.ticket, {.activity = exec, .computes = true, .host = wanted.host, .threads = threads});
    exec->start();
  }

  void start(const StartFlow& wanted) {
    sg::Host* from = hosts_[wanted.from];
    sg::Host* to = hosts_[wanted.to];
    double latency = 0;
    const std::vector<sg::Link*> links = route(from, to, latency);
    // SimGrid would let a flow over a link that is off wait for ever, even when the link comes back.
    if (!from->is_on() || !to->is_on() ||
        !std::all_of(links.begin(), links.end(), [](const sg::Link* link) { return link->is_on(); })) {
      return executor_.finished(wanted.ticket, executor_.now(), false, wanted.bytes);
    }
    const sg::CommPtr comm = sg::Comm::sendto_init(from, to);
    comm->set_payload_size(wanted.bytes);
    const FlowLinks::Places places = links_.take(links, wanted, executor_.now());
    remember(wanted.ticket, {comm, false, places, links});
    if (fixed_weights_.needed()) links_.show_own_bandwidths(places);  // the flow keeps the weight that it gets now
    fixed_weights_.start(*comm);
    if (simgrid::kernel::resource::Action* action = action_of(*comm)) {
      live_.at(wanted.ticket).action = action;
      corrections_.lift_initial_limit(*action, latency);
      const auto bytes_left = [action](Time time) { return bytes_left_at(time, *action); };
      flow_meter_.begin(wanted.ticket, {wanted.from, wanted.to, places, static_cast<double>(wanted.bytes), bytes_left},
                        executor_.now());
    }
    links_.tell();
  }

  static std::vector<sg::Link*> route(const sg::Host* from, const sg::Host* to, double& latency) {
    std::vector<sg::Link*> links;
    prepare_flow(*from, *to);
    from->route_to(to, links, &latency);
    if (links.empty() && !(latency > 0)) {
      throw PlatformError(
          fmt::format("the platform has no route from host `{}` to host `{}`", from->get_name(), to->get_name()));
    }
    return links;
  }

  void flip(const SwitchHost& wanted) {
    sg::Host* host = hosts_[wanted.host];
    read_energy(*host);
    if (!wanted.on) hand_to_simgrid(wanted.host);  // It fails them with the host.
    wanted.on ? host->turn_on() : host->turn_off();
  }

  void flip(const SwitchLink& wanted) {
    for (const char* half : {"", "_UP", "_DOWN"}) {
      sg::Link* link = sg::Link::by_name_or_null(wanted.link + half);
      if (!link) continue;
      for (auto& [ticket, live] : live_)
        if (!wanted.on && std::ranges::count(live.route, link) > 0) live.left_at_failure = flops_left(live);
      wanted.on ? link->turn_on() : link->turn_off();
    }
  }

  const std::vector<sg::Host*>& hosts_;
  const LowestSpeeds& lowest_speeds_;
  Executor& executor_;
  HostMeter& meter_;
  FlowMeter& flow_meter_;
  FlowLinks links_;
  FlowCorrections corrections_;
  FixedFlowWeights fixed_weights_;
  const ChangingLinks& changing_links_;
  Time corrected_at_{};
  TimedComputations timed_;
  Time expected_{};
  std::map<Ticket, Live> live_;
  std::size_t flows_ = 0;                          ///< The number of flows in `live_`.
  std::map<const sg::Activity*, Ticket> tickets_;  // only looked up
  std::vector<sg::ActivityPtr> ended_;
};

class MessageModel final : public simgrid::kernel::resource::Model {
 public:
  MessageModel(Executor& executor, World& world, const Simulation& simulation)
      : Model("conclave"), executor_(executor), world_(world), simulation_(simulation) {}

  bool next_occurring_event_is_idempotent() override { return false; }

  /// From now on SimGrid is alone.
  void retire() { retired_ = true; }

  double next_occurring_event(double delta) override {
    if (retired_) return delta;
    if (SolverWatch::current) SolverWatch::current->end_round();
    const double step = advance(delta);
    world_.corrections().note_latencies_until(sg::Engine::get_clock() + step);
    if (world_.flows() > 0) world_.flow_meter().advance(to_time(sg::Engine::get_clock() + step));
    if (SolverWatch::current) SolverWatch::current->begin_round(world_.flows());
    return step;
  }

  void update_actions_state(double, double) override {}

 private:
  double advance(double delta) {
    world_.let_go_of_ended();
    const double clock = sg::Engine::get_clock();
    const Time simgrid_event = delta < 0 ? kNever : to_time(clock + delta);
    const Time horizon = std::min(simgrid_event, world_.next_timed_end());
    // Rounding to a double may step back by less than a nanosecond: time does not.
    const auto step_to = [clock](Time at) { return std::max(0.0, seconds(at) - clock); };
    executor_.run_until(horizon);
    if (executor_.interrupted() || (executor_.requests().empty() && horizon >= simulation_.ending.last_instant()))
      throw RunIsOver();
    claim_simgrid_clock();
    const Time next = executor_.requests().empty() ? horizon : executor_.now();
    world_.expect_time(next);
    return executor_.requests().empty() && next == simgrid_event ? delta : step_to(next);
  }

  Executor& executor_;
  World& world_;
  const Simulation& simulation_;
  bool retired_ = false;
};

/// SimGrid 4 is asked for each kind of activity by itself, SimGrid 3 for all at once.
template <class Any>
void on_completion(const std::function<void(const sg::Activity&)>& call) {
  if constexpr (requires { Any::on_completion_cb(call); }) {
    Any::on_completion_cb(call);
  } else {
    sg::Exec::on_completion_cb(call);
    sg::Comm::on_completion_cb(call);
  }
}

}  // namespace

void run_on_simgrid(sg::Engine& engine, const std::vector<sg::Host*>& hosts, const LowestSpeeds& lowest_speeds,
                    Simulation& simulation, Executor& executor) {
  // SimGrid keeps callbacks for as long as the process lives: they find out by this pointer that the run is over.
  static World* current = nullptr;
  World world(hosts, lowest_speeds, simulation, executor);
  current = &world;
  const auto model = std::make_shared<MessageModel>(executor, world, simulation);
  engine.add_model(model);
  if (static bool subscribed = false; !std::exchange(subscribed, true)) {
    on_completion<sg::Activity>([](const sg::Activity& activity) {
      if (current) current->on_completion(activity);
    });
    sg::Engine::on_time_advance_cb([](double) {
      if (!current) return;
      current->correct_flows();
      current->links().tell();
      current->carry_out_requests();
      current->finish_timed_computations();
    });
    sg::Host::on_speed_change_cb([](const sg::Host& host) {
      if (current) current->read_energy(host);
    });
    sg::Link::on_bandwidth_change_cb([](const sg::Link& link) {
      if (current) current->links().note_bandwidth(link, simgrid_time());
    });
  }
  try {
    engine.run();
  } catch (const RunIsOver&) {
    // SimGrid lets go of what was called off in its next round. Without one that happens when the process ends, after
    // the solver is gone: a crash behind a run that has passed.
    model->retire();
    world.corrections().resume_after_latency();
    // Unfinished flows, computations and energy count up to the same time as the rest of the hosts' use.
    const Time ended = std::min(end_of_activity(simulation.ending, executor), simulation.ending.last_instant());
    simulation.meters.flow_meter.close(ended);
    const double end = seconds(ended);
    const bool measures = world.computes() || simulation.meters.host_meter.meters_energy();
    if (!executor.interrupted() && measures && end > sg::Engine::get_clock()) engine.run_until(end);
    if (simulation.meters.host_meter.meters_energy()) simulation.meters.host_meter.read_all_energy(simgrid_time());
    if (world.call_off()) engine.run_until(sg::Engine::get_clock());
  } catch (...) {
    current = nullptr;
    require_own_process();  // SimGrid may still hold activities
    throw;
  }
  current = nullptr;
}

}  // namespace conclave
