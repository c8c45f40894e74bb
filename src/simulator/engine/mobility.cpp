// Keeps the agents' tracks, and decides who hears a transmission.
//
// A track changes only from the current instant on, so a copy is judged when it arrives, for the time in which it left.
// Broadcasts find their receivers in a grid, at the beginning of their step. An agent's entry there is renewed only
// when the agent begins another leg, or may have moved further than a margin, so an agent out of range costs a
// broadcast nothing.

#include "simulator/engine/mobility.hpp"

#include <algorithm>
#include <cmath>
#include <limits>
#include <set>
#include <utility>
#include <vector>

#include "core/containers/plane_grid.hpp"
#include "core/distribution.hpp"
#include "core/groups/geography.hpp"
#include "observers/ledgers/movement_log.hpp"
#include "simulator/engine/agents/ended_processes.hpp"
#include "simulator/scenario/scenario.hpp"

namespace conclave {

namespace {

class PlaneMobility final : public Mobility {
 public:
  explicit PlaneMobility(const Scenario& scenario)
      : roster_(scenario.roster),
        world_(*roster_.geography()),
        reach_factor_(world_.reach_factor()),
        margin_(world_.range * reach_factor_ / 8),
        grid_(roster_.size(), world_.range * reach_factor_ + margin_),
        fading_draws_(scenario.seed, "fading"),
        legs_(roster_.size()) {
    for (const AgentId id : AgentRange{agent(0), roster_.size()}) {
      log_->tracks.push_back(planned_track(roster_, id, scenario.seed, Time(scenario.stop_at)));
      bodies_.push_back({.places = places_of(roster_, id), .random_key = roster_.random_key(id)});
      if (bodies_.back().places) renew(id, kStartOfRun);
      const std::vector<Waypoint>& points = log_->tracks.back().points;
      for (std::size_t i = 1; i < points.size(); i++) note_speed(points[i - 1], points[i]);
    }
  }

  const BodyView* body(AgentId id, Time now) override {
    const GroupPlaces* places = bodies_[index(id)].places;
    if (!places) return nullptr;
    view_ = {position(id, now), places->motion == GroupPlaces::Motion::steered ? places->speed : 0};
    return &view_;
  }

  void control(AgentId id, Time now, const WorkControl& control) override {
    if (control.action != WorkControl::Action::move) {
      ended_.apply(id, control);
      follow_downtime(id, now);
    } else if (const auto* mark = control.note->as<MarkRequest>()) {
      TimeWindow& open =
          log_->tasks.try_emplace({mark->name, mark->place.x, mark->place.y}, TimeWindow{now, kNever}).first->second;
      if (mark->done) open.until = std::min(open.until, now);
    } else if (control.twins != WorkControl::kSecond) {  // twins share a body, and the first one steers it
      const MoveRequest& move = *control.note->as<MoveRequest>();
      AgentTrack& track = log_->tracks[index(id)];
      if (!move.appended || track.points.back().time < now) track.stop(now);
      track.append(move.to, move.speed.value_or(bodies_[index(id)].places->speed));
      if (track.points.size() > 1) note_speed(track.points.end()[-2], track.points.back());
      renew(id, now);
    }
  }

  void switch_host(AgentId id, Time now, bool on) override {
    bodies_[index(id)].host_on = on;
    follow_downtime(id, now);
  }

  const Recipients& transmit(AgentId from, Time now, const Recipients& to) override {
    Body& sender = bodies_[index(from)];
    const std::uint32_t addressed = to.count(from);
    sent_.range = 0;
    if (!sender.places || addressed == 0 || (to.is_one() && to.only() == from)) return to;

    log_->transmissions++;
    log_->addressed += addressed;
    sent_ = {from, now, sender.places->range, fading_draws_.child(sender.random_key).child(sender.transmissions++)};
    origin_ = position(from, now);
    if (sent_.range == 0 || to.is_one() || to.as_list()) return to;

    find_hearers(from, to.as_range());
    log_->out_of_range += addressed - hearers_.size();
    if (hearers_.size() == addressed) return to;
    std::ranges::sort(hearers_);
    return narrowed_ = Recipients::list(hearers_);
  }

  const Signal& signal() const override { return sent_; }

  Fate fate(AgentId to) override {
    slack_ = std::numeric_limits<float>::infinity();
    if (sent_.range == 0 || !bodies_[index(to)].places) return {};

    const Point2 place = position(to, sent_.queued);
    const double squared = origin_.squared_distance(place);
    constexpr double kRounding = 0.999;
    slack_ = world_.fading == 0 ? static_cast<float>(kRounding * std::abs(sent_.range - std::sqrt(squared))) : 0;

    Fate fate{.lost = loss_at(sent_, to, squared)};
    if (fate.lost == DropReason::range) {
      log_->out_of_range++;
    } else if (world_.signal_speed > 0) {
      fate.delay = std::min(travel_time(origin_, place, world_.signal_speed), kLongestDuration);
    }
    return fate;
  }

  std::optional<DropReason> loss(const Signal& sent, AgentId to, TimeWindow leaving,
                                 std::optional<DropReason> expected) override {
    std::optional<DropReason> lost = loss_of_first_bit(sent, to, leaving.from, expected);
    if (strays(sent, to, leaving)) lost = DropReason::range;

    if (expected == DropReason::range) log_->out_of_range--;
    if (lost == DropReason::range) log_->out_of_range++;
    return lost;
  }

  std::optional<DropReason> loss_of_first_bit(const Signal& sent, AgentId to, Time leaves,
                                              std::optional<DropReason> expected) const override {
    return leaves > sent.queued ? loss_at(sent, to, squared_distance(sent.from, to, leaves)) : expected;
  }

  bool interrupts(const Signal& sent, AgentId to, TimeWindow leaving) override {
    if (!bodies_[index(to)].places || !strays(sent, to, leaving)) return false;
    log_->out_of_range++;
    return true;
  }

  std::shared_ptr<const MovementLog> log() const override { return log_; }

 private:
  struct Body {
    const GroupPlaces* places = nullptr;
    std::uint64_t random_key = 0;
    std::uint64_t transmissions = 0;
    Time expires = kNever;  ///< The time at which its entry in the grid expires.
    bool host_on = true;
    Time down_since = kNever;
    std::vector<Waypoint> postponed{};  ///< The rest of its track, while it is down.
  };

  /// A jump counts as a move within 1 ns.
  void note_speed(const Waypoint& from, const Waypoint& to) {
    speed_max_ =
        std::max(speed_max_, from.place.distance(to.place) / seconds(std::max(to.time - from.time, Duration(1))));
  }
  bool is_on_known_leg(AgentId id, TimeWindow during) const {
    return legs_[index(id)].from.time <= during.from && during.until < legs_[index(id)].to.time;
  }
  /// The time may be in the past.
  double squared_distance(AgentId from, AgentId to, Time time) const {
    const auto place = [&](AgentId id) {
      return is_on_known_leg(id, {time, time}) ? legs_[index(id)].at(time) : log_->tracks[index(id)].at(time);
    };
    return place(from).squared_distance(place(to));
  }
  /// True if the agents go out of reach after the beginning of `during`. Between two waypoints the distance is greatest
  /// at one of the ends.
  bool strays(const Signal& sent, AgentId to, TimeWindow during) const {
    const double reach = sent.range * reach_factor_;
    if (is_on_known_leg(sent.from, during) && is_on_known_leg(to, during))
      return squared_distance(sent.from, to, during.until) > reach * reach;
    return log_->tracks[index(sent.from)].strays_from(log_->tracks[index(to)], reach, during);
  }

  Point2 position(AgentId id, Time now) {
    if (now >= legs_[index(id)].to.time) renew(id, now);
    return legs_[index(id)].at(now);
  }

  void renew(AgentId id, Time now) {
    const TrackLeg& leg = legs_[index(id)] = log_->tracks[index(id)].leg(now);
    if (world_.range == 0) return;

    const Point2 here = leg.at(now);
    grid_.put(index(id), here);
    Time& expires = bodies_[index(id)].expires;
    expiries_.erase({expires, id});
    expires = leg.to.time;
    if (const double left = here.distance(leg.to.place); left > margin_) {
      const double valid_ns = static_cast<double>((expires - now).count()) * margin_ / left;
      expires = now + std::max(Duration(1), Duration(static_cast<std::int64_t>(valid_ns)));
    }
    if (expires != kNever) expiries_.emplace(expires, id);
  }

  /// An agent stops while it is down. Unless it steers, it then continues its track, late by that time.
  void follow_downtime(AgentId id, Time now) {
    Body& body = bodies_[index(id)];
    const bool down = !body.host_on || ended_.is_down(id);
    if (!body.places || down == (body.down_since != kNever)) return;

    AgentTrack& track = log_->tracks[index(id)];
    std::vector<Waypoint> ahead = track.stop(now);
    for (const Waypoint& point : body.postponed)
      track.points.push_back({point.time + (now - body.down_since), point.place});
    if (body.places->motion != GroupPlaces::Motion::steered) body.postponed = std::move(ahead);
    body.down_since = down ? now : kNever;
    renew(id, now);
  }

  void find_hearers(AgentId from, AgentRange addressed) {
    while (!expiries_.empty() && expiries_.begin()->first <= sent_.queued)
      renew(expiries_.begin()->second, sent_.queued);

    hearers_.clear();
    grid_.each_near(origin_, sent_.range * reach_factor_ + margin_, [&](std::uint32_t number) {
      const AgentId id = agent(number);
      if (id == from || !addressed.contains(id)) return;
      if (loss_at(sent_, id, origin_.squared_distance(legs_[number].at(sent_.queued))) != DropReason::range)
        hearers_.push_back(id);
    });

    for (std::size_t i = 0; i < world_.groups.size(); i++) {  // no range applies to an agent without a position
      if (world_.groups[i]) continue;
      const AgentRange group = roster_.groups()[i].agents;
      for (AgentId id = std::max(group.first, addressed.first); group.contains(id) && addressed.contains(id);
           id = agent(index(id) + 1))
        hearers_.push_back(id);
    }
  }

  /// A copy that fades within the range is a random loss, which excuses nobody.
  std::optional<DropReason> loss_at(const Signal& sent, AgentId to, double squared) const {
    const double reach = sent.range * reach_factor_;
    if (squared > reach * reach) return DropReason::range;
    if (world_.fading == 0 || squared == 0) return std::nullopt;

    // An exponential variable exceeds (d / R) ^ fading with probability exp(-(d / R) ^ fading).
    const double ratio = std::sqrt(squared) / sent.range;
    if (natural_log(draw_exponential(sent.draws.at(bodies_[index(to)].random_key))) >
        world_.fading * natural_log(ratio))
      return std::nullopt;
    return ratio > 1 ? DropReason::range : DropReason::loss;
  }

  const Roster& roster_;
  const Geography& world_;
  const double reach_factor_;
  const double margin_;
  PlaneGrid grid_;
  const Stream fading_draws_;
  const std::shared_ptr<MovementLog> log_ = std::make_shared<MovementLog>();
  std::vector<TrackLeg> legs_;  ///< The leg of each agent, as of its last renewal.
  std::vector<Body> bodies_;
  std::set<std::pair<Time, AgentId>> expiries_;
  EndedProcesses ended_;
  BodyView view_;
  Signal sent_{};
  Point2 origin_{};  ///< The sender's position at the latest transmission.
  std::vector<AgentId> hearers_;
  Recipients narrowed_ = Recipients::range({});
};

}  // namespace

std::unique_ptr<Mobility> make_mobility(const Scenario& scenario) {
  return scenario.roster.geography() ? std::make_unique<PlaneMobility>(scenario) : nullptr;
}

}  // namespace conclave
