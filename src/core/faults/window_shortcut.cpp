#include "core/faults/window_shortcut.hpp"

#include <algorithm>
#include <utility>
#include <variant>

#include "core/faults/window_bound_behaviour.hpp"

namespace conclave {

namespace {

/// Returns the depth of the layer whose timer or work has ended, or 0 for any other input.
std::uint32_t depth_of_owner(const Input& input) {
  if (const auto* fired = std::get_if<TimerFired>(&input)) return fired->key.layer;
  const auto* work = std::get_if<WorkFinished>(&input);
  return work ? work->key.layer : 0;
}

class WindowShortcut final : public Layer {
 public:
  WindowShortcut(std::unique_ptr<Layer> behaviour, TimeWindow window, MakeInner make, std::uint32_t depth)
      : behaviour_(*behaviour), window_(window), behaviour_depth_(depth) {
    const auto make_and_note = [this, make_inside = std::move(make)](std::uint64_t instance) {
      std::unique_ptr<Protocol> made = make_inside(instance);
      if (instance == 0) inside_ = made.get();
      return made;
    };
    behaviour->wrap(make_and_note, depth);
    next_ = dynamic_cast<WindowShortcut*>(inside_);

    // This layer has no timers, so it takes a depth that no key has.
    wrap([](std::uint64_t) { return std::unique_ptr<Protocol>(); }, UINT32_MAX);
    replace_inner(std::move(behaviour));
  }

 protected:
  void on_input(const View& view, const Input& input, Outbox& out) override {
    if (std::holds_alternative<Start>(input) || std::holds_alternative<Restarted>(input))
      return behaviour_.step(view, input, out);
    if (!route_.period.contains(view.now)) route_ = route_at(view.now);

    const std::uint32_t owner = depth_of_owner(input);
    const bool is_for_skipped = owner > route_.target_depth && owner <= behaviour_depth_;
    Protocol& target = is_for_skipped ? behaviour_at(owner) : *route_.target;
    target.step(view, input, out);
  }

 private:
  /// The outermost element that needs the steps, during a period in which no window on the way opens or closes.
  struct Route {
    TimeWindow period{kNever, kNever};
    Protocol* target = nullptr;
    std::uint32_t target_depth = 0;
  };

  Route route_at(Time now) const {
    Route route{.period = {Time::min(), kNever}};
    for (const WindowShortcut* each = this; each; each = each->next_) {
      for (const Time border : {each->window_.from, each->window_.until}) {
        if (border <= now) {
          route.period.from = std::max(route.period.from, border);
        } else {
          route.period.until = std::min(route.period.until, border);
        }
      }

      if (each->window_.contains(now)) return {route.period, &each->behaviour_, each->behaviour_depth_};
      route.target = each->inside_;
      route.target_depth = each->behaviour_depth_ - 1;
    }
    return route;
  }

  /// Requires the depth of a behaviour that this shortcut can skip.
  Protocol& behaviour_at(std::uint32_t wanted_depth) const {
    const WindowShortcut* each = this;
    while (each->behaviour_depth_ != wanted_depth) each = each->next_;
    return each->behaviour_;
  }

  Layer& behaviour_;
  const TimeWindow window_;
  const std::uint32_t behaviour_depth_;
  Protocol* inside_ = nullptr;      ///< The element that the behaviour wraps.
  WindowShortcut* next_ = nullptr;  ///< The same element, if it is a shortcut too.
  Route route_;
};

}  // namespace

std::unique_ptr<Layer> wrap_with_shortcut(std::unique_ptr<Layer> layer, Layer::MakeInner make, std::uint32_t depth) {
  const auto* bound = dynamic_cast<const WindowBoundBehaviour*>(layer.get());
  const TimeWindow window = bound ? bound->period_of_steps() : TimeWindow();
  if (window != TimeWindow()) return std::make_unique<WindowShortcut>(std::move(layer), window, std::move(make), depth);

  layer->wrap(std::move(make), depth);
  return layer;
}

}  // namespace conclave
