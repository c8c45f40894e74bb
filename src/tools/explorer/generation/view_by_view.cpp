#include "tools/explorer/generation/view_by_view.hpp"

#include <algorithm>
#include <bit>
#include <optional>
#include <span>
#include <vector>

#include "tools/explorer/generation/sampler.hpp"

namespace conclave {

namespace {

// The chances of `views`.
constexpr Chance kHasTwin = 60, kAnotherView = 75, kNewIsland = 50, kNewLostPhase = 50, kNewListeners = 50,
                 kTwinSpeaks = 60, kSilencesClient = 20, kOneHearsClient = 50, kLosesPhase = 40, kPhaseOfAll = 70,
                 kOneHearsPhase = 50, kPhaseOfOneSlot = 25, kHasIsland = 50, kTwinMissesRequests = 70,
                 kTwinMissesOneRequest = 60, kTwinMissesView = 30, kTwinMissesPhase = 50, kFallsSilent = 25;
// The chances of `later_views`.
constexpr Chance kFallsSilentLater = 40;
// The chances of `concealment`.
constexpr Chance kConcealsFirstView = 70, kConcealsBriefly = 75, kNextLeaderIsDeaf = 60, kOneIsDeaf = 85,
                 kOneIsUnheard = 85, kLosesFirstRequest = 70, kStallsNextView = 60, kAllHonestMiss = 75;
// The chances of `fork`.
constexpr Chance kClientsHearTwins = 70, kTwinsMissFirstRequest = 60;
// The chances of `isolated_leaders`.
constexpr Chance kOtherIsolationLength = 20;

/// Replicas lead in the order of their ranks, each for some views.
struct Rotation {
  std::uint64_t views_led = 1;
  std::uint64_t offset = 0;
  AgentId leader(std::uint64_t view, AgentRange replicas) const {
    return replicas[(view / views_led + offset) % replicas.count];
  }
};

/// The rotations that explain who proposed in each view. All of them if none does, as with elected leaders.
std::vector<Rotation> likely_rotations(std::span<const InjectionPoint> points, AgentRange replicas) {
  std::vector<Rotation> all;
  for (const std::uint64_t views_led : {1u, 2u})
    for (std::uint64_t offset = 0; offset < replicas.count; offset++) all.push_back({views_led, offset});

  std::vector<Rotation> fitting = all;
  for (const InjectionPoint& point : points)
    if (replicas.contains(point.from) && !point.view.any() && point.sample->meaning().role == MessageRole::proposal)
      std::erase_if(fitting, [&](Rotation each) { return each.leader(point.view.number, replicas) != point.from; });
  return fitting.empty() ? all : fitting;
}

class ViewByView : Sampler {
 public:
  /// With `twins`, it draws only partitions and twins.
  explicit ViewByView(const GeneratorInput& input, bool twins = false)
      : Sampler(input.random),
        twins_(twins),
        adversary_(input.adversary),
        group_(input.adversary.group),
        replicas_(set_of(group_.agents)) {
    for (const InjectionPoint& injection_point : input.execution.injection_points)
      if (!injection_point.of_layer) learn(injection_point);
    if (adversary_.byzantine > 0 && (twins_ || chance(kHasTwin))) byzantine_ = any(adversary_.candidates);
  }

  Schedule draw() {
    const std::uint64_t end = draw_views(first_view_);
    if (!twins_ && byzantine_ != kNobody) add_twin_gaps(end);
    if (!twins_) silence_client();
    return std::move(schedule_);
  }

  Schedule extend(const Schedule& beginning) {
    const std::uint64_t from = first_view_ + 1 + random_.below(4);

    for (Deviation deviation : beginning) {
      if (!deviation.view.any() && deviation.view.number >= from) continue;
      if (!deviation.view.any())
        deviation.further_views = std::min(deviation.further_views, from - 1 - deviation.view.number);
      schedule_.push_back(deviation);
      if (deviation.byzantine()) byzantine_ = deviation.agent;
    }

    const std::uint64_t end = draw_views(from);
    if (byzantine_ != kNobody && chance(kFallsSilentLater)) fall_silent(end);
    silence_client();
    return std::move(schedule_);
  }

  /// The agent conceals what it learns in one view: its twin receives nothing of that view, and sends to the replicas
  /// in it and in the next. Few other replicas know as much. Afterwards the first instance sends again.
  std::optional<Schedule> conceal() {
    using Act = Deviation::Act;
    if (adversary_.byzantine == 0 || group_.agents.count < 3 || slotted_.empty()) return std::nullopt;

    byzantine_ = any(adversary_.candidates);
    const NumberFilter view{first_view_ + (chance(kConcealsFirstView) ? 0 : 1 + random_.below(2))},
        next{view.number + 1};
    const AgentSet honest = replicas_ & ~only(byzantine_);
    AgentSet heard = honest;
    for (const Request& request : requests_) heard |= only(request.from);

    add({.act = Act::miss, .agent = byzantine_, .others = heard, .view = view});
    add({.act = Act::tell,
         .agent = byzantine_,
         .others = honest,
         .view = view,
         .further_views = chance(kConcealsBriefly) ? 1u : 2u});

    // One replica misses the view, mostly the next leader if leaders rotate. Another is left out of the next quorums.
    const AgentId in_turn = group_.agents[next.number % group_.agents.count];
    const AgentId deaf = in_turn != byzantine_ && chance(kNextLeaderIsDeaf) ? in_turn : member_of(honest);
    const AgentId unheard = member_of(honest & ~only(deaf));
    if (chance(kOneIsDeaf)) add({.act = Act::lose, .others = only(deaf), .view = view});
    if (chance(kOneIsUnheard))
      add({.act = Act::lose,
           .agent = unheard,
           .others = replicas_ & ~only(unheard),
           .view = next,
           .further_views = random_.below(2)});

    if (!requests_.empty() && chance(kLosesFirstRequest))  // so that the leaders see the requests in different orders
      add({.act = Act::lose, .agent = any(requests_).from, .others = replicas_, .nth = {1}});
    if (chance(kStallsNextView)) stall(next);

    // The view's last phases reach only the Byzantine agent, or one replica.
    const std::vector<const RecordType*> phases = slotted(&InjectionPoint::kind);
    const AgentSet missing = chance(kAllHonestMiss) ? honest : all_but_one();
    for (std::size_t i = 1 + random_.below(std::max<std::size_t>(phases.size() - 1, 1)); i < phases.size(); i++)
      add({.act = Act::lose, .others = missing, .kind = phases[i], .view = view});
    return std::move(schedule_);
  }

  /// All Byzantine agents fork together. Up to some view their first instances work with one side of the honest
  /// replicas. Their twins hear nothing of that, and from the next view on they work with the other side.
  Schedule draw_collusion() {
    const AgentSet colluders = most_byzantine(adversary_);
    const AgentSet first_side = some(replicas_ & ~colluders);
    AgentSet second_side = replicas_ & ~colluders & ~first_side;
    if (chance(kClientsHearTwins))
      for (const Request& request : requests_) second_side |= only(request.from);

    const std::uint64_t shared_views = 1 + random_.below(4);
    const NumberFilter fork{first_view_ + shared_views};
    std::optional<Deviation> missed_request;  // so that the twins propose another value
    if (!requests_.empty()) {
      const Request& request = any(requests_);
      missed_request = {.act = Deviation::Act::miss, .others = only(request.from), .kind = request.kind};
      if (chance(kTwinsMissFirstRequest)) missed_request->nth.number = 1;
    }

    for (const AgentId colluder : adversary_.candidates) {
      if ((colluders & only(colluder)) == 0) continue;
      const AgentSet accomplices = colluders & ~only(colluder);
      const auto act = [&](Deviation deviation) {
        deviation.agent = colluder;
        if (deviation.others != 0) add(deviation);
      };
      act({.act = Deviation::Act::tell, .others = second_side});
      act({.act = Deviation::Act::tell, .others = accomplices, .view = fork, .further_views = Deviation::kAllFurther});
      act({.act = Deviation::Act::miss, .others = first_side});
      act({.act = Deviation::Act::miss,
           .others = accomplices,
           .view = {first_view_},
           .further_views = shared_views - 1});
      if (missed_request) act(*missed_request);
    }
    return std::move(schedule_);
  }

  /// Cuts off one leader after another, for a view or a few, and mostly for as many views as the one before. There are
  /// no other faults: each leader takes away the state that it alone has.
  Schedule draw_in_turn(std::span<const InjectionPoint> points) {
    const std::uint64_t islands = 1 + random_.below(6);
    const Rotation rotation = any(likely_rotations(points, group_.agents));
    std::uint64_t view = first_view_ + random_.below(4);
    std::uint64_t views = 0;

    for (std::uint64_t i = 0; i < islands; i++) {
      if (i == 0 || chance(kOtherIsolationLength)) views = 1 + random_.below(3);
      const AgentId leader = rotation.leader(view, group_.agents);
      add({.act = Deviation::Act::part, .others = only(leader), .view = {view}, .further_views = views - 1});
      view += views;
    }
    return std::move(schedule_);
  }

 private:
  /// Loses the view's messages for one slot, so that the view has to end there.
  void stall(NumberFilter view) {
    add({.act = Deviation::Act::lose, .others = replicas_, .view = view, .slot = any(slotted(&InjectionPoint::slot))});
  }

  /// The first few distinct values that the messages with a view and a slot have, in the order of the execution.
  template <class T>
  std::vector<T> slotted(T InjectionPoint::*property) const {
    std::vector<T> values;
    for (const InjectionPoint* point : slotted_)
      if (values.size() < kViewsOfInterest && std::ranges::find(values, point->*property) == values.end())
        values.push_back(point->*property);
    return values;
  }

  /// Adds the faults of a random number of views from `first` on. Returns the view after them.
  std::uint64_t draw_views(std::uint64_t first) {
    std::uint64_t views = 1;
    while (views < kViewsOfInterest && chance(kAnotherView)) views++;

    AgentSet island = 0, told = 0;
    std::optional<Deviation> lost;
    for (std::uint64_t view = first; view < first + views; view++) {
      if (view == first || chance(kNewIsland)) island = draw_island();
      if (island != 0 && island != replicas_) add_in_view({.act = Deviation::Act::part, .others = island}, view);
      if (!twins_ && !phases_.empty()) {
        if (!lost || chance(kNewLostPhase)) lost = draw_lost();
        if (lost) add_in_view(*lost, view);
      }
      if (byzantine_ == kNobody) continue;
      if (view == first || chance(kNewListeners)) told = chance(kTwinSpeaks) ? some(replicas_ & ~only(byzantine_)) : 0;
      if (told != 0) add_in_view({.act = Deviation::Act::tell, .agent = byzantine_, .others = told}, view);
    }
    return first + views;
  }

  /// Sometimes lets a client's requests reach only a few replicas.
  void silence_client() {
    if (requests_.empty() || !chance(kSilencesClient)) return;
    const Request& request = any(requests_);
    add({.act = Deviation::Act::lose,
         .agent = request.from,
         .others = chance(kOneHearsClient) ? all_but_one() : some(replicas_),
         .kind = request.kind});
  }

  /// Sometimes returns the loss of one phase for some replicas, so that a view gets no further than that phase.
  std::optional<Deviation> draw_lost() {
    if (!chance(kLosesPhase)) return std::nullopt;
    const AgentId from = chance(kPhaseOfAll) ? kNobody : group_.agents[random_.below(group_.agents.count)];
    Deviation lost{.act = Deviation::Act::lose,
                   .agent = from,
                   .others = chance(kOneHearsPhase) ? all_but_one() : some(replicas_),
                   .kind = any(phases_)};
    if (chance(kPhaseOfOneSlot)) lost.slot = draw_early_slot(lost.kind);
    return lost;
  }

  /// Chooses one of the first two slots in which this kind was sent. A kind without slots gets no filter.
  NumberFilter draw_early_slot(const RecordType* kind) {
    std::vector<NumberFilter> slots;
    for (const InjectionPoint* point : slotted_)
      if (point->kind == kind && slots.size() < 2 && std::ranges::count(slots, point->slot) == 0)
        slots.push_back(point->slot);
    return slots.empty() ? NumberFilter{} : any(slots);
  }

  AgentSet draw_island() { return chance(kHasIsland) ? some(replicas_) : 0; }

  struct Request {
    AgentId from;
    const RecordType* kind;
    std::uint64_t count;
  };

  void learn(const InjectionPoint& point) {
    const bool of_replica = group_.agents.contains(point.from);
    if (!of_replica) requests_.push_back({point.from, point.kind, point.count});
    if (point.view.any()) return;

    first_view_ = first_seen_ ? std::min(first_view_, point.view.number) : point.view.number;
    first_seen_ = true;
    if (!point.slot.any()) slotted_.push_back(&point);
    if (of_replica && std::ranges::find(phases_, point.kind) == phases_.end()) phases_.push_back(point.kind);
  }

  /// Adds the messages that the twin misses, and sometimes lets the Byzantine agent fall silent in the end.
  void add_twin_gaps(std::uint64_t end) {
    if (!requests_.empty() && chance(kTwinMissesRequests)) {
      const Request& request = any(requests_);
      Deviation miss{
          .act = Deviation::Act::miss, .agent = byzantine_, .others = only(request.from), .kind = request.kind};
      if (request.count > 1 && chance(kTwinMissesOneRequest)) miss.nth.number = 1 + random_.below(request.count);
      add(miss);
    }

    if (!phases_.empty() && chance(kTwinMissesView)) {
      const std::uint64_t view = first_view_ + random_.below(end - first_view_);
      Deviation miss{.act = Deviation::Act::miss,
                     .agent = byzantine_,
                     .others = some(replicas_ & ~only(byzantine_)),
                     .view = {view}};
      if (chance(kTwinMissesPhase)) miss.kind = any(phases_);
      add(miss);
    }
    if (chance(kFallsSilent)) fall_silent(end);
  }

  void fall_silent(std::uint64_t end) {
    add({.act = Deviation::Act::withhold,
         .agent = byzantine_,
         .others = replicas_ & ~only(byzantine_),
         .view = {first_view_ + random_.below(end - first_view_ + 1)},
         .further_views = Deviation::kAllFurther});
  }

  /// Applies the deviation in this view. If the previous view has the same one, that is extended instead.
  void add_in_view(Deviation deviation, std::uint64_t view) {
    for (Deviation& known : schedule_) {
      if (known.act != deviation.act || known.others != deviation.others || known.agent != deviation.agent ||
          known.kind != deviation.kind || known.slot != deviation.slot ||
          known.view.number + known.further_views + 1 != view)
        continue;
      known.further_views++;
      return;
    }

    deviation.view.number = view;
    add(deviation);
  }

  void add(const Deviation& deviation) {
    if (schedule_.size() < kDeviationsMax) schedule_.push_back(deviation);
  }

  /// Losses for all replicas but one give a decision that only one has seen, which the others can contradict.
  AgentSet all_but_one() { return replicas_ & ~one(); }
  AgentSet one() { return only(group_.agents[random_.below(group_.agents.count)]); }

  const bool twins_;
  const Adversary& adversary_;
  const Group& group_;
  const AgentSet replicas_;
  AgentId byzantine_ = kNobody;
  std::vector<const RecordType*> phases_;       ///< the kinds of the replicas' messages that have a view
  std::vector<Request> requests_;               ///< the messages of agents outside the group
  std::vector<const InjectionPoint*> slotted_;  ///< the messages with a view and a slot
  std::uint64_t first_view_ = 0;
  bool first_seen_ = false;
  Schedule schedule_;
};

}  // namespace

std::optional<Schedule> draw_views(const GeneratorInput& input) {
  return ViewByView(input).draw();
}

std::optional<Schedule> with_later_views(const GeneratorInput& input) {
  return ViewByView(input).extend(input.parent);
}

std::optional<Schedule> draw_twin_partitions(const GeneratorInput& input) {
  return ViewByView(input, true).draw();
}

std::optional<Schedule> draw_isolated_leaders(const GeneratorInput& input) {
  return ViewByView(input).draw_in_turn(input.execution.injection_points);
}

std::optional<Schedule> draw_fork(const GeneratorInput& input) {
  if (input.adversary.byzantine < 2) return std::nullopt;
  return ViewByView(input).draw_collusion();
}

std::optional<Schedule> draw_concealment(const GeneratorInput& input) {
  return ViewByView(input).conceal();
}

}  // namespace conclave
