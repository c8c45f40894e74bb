// The shape of each overlay graph: degrees, components and distances.

#include "core/overlay.hpp"

#include <fmt/format.h>

#include "core/component.hpp"
#include "core/outcome.hpp"
#include "core/text/wording.hpp"
#include "observers/outcomes/values.hpp"

namespace conclave {
namespace {

class OverlayOutcome final : public Outcome {
 public:
  using Options = NoOptions;
  OverlayOutcome(const Options&, const RunFacts& facts) : overlays_(facts.roster.overlays()) {}

  EventKinds interests() const override { return {}; }
  void observe(const Event&) override {}

  OrderedJson value(const RunEnd&) const override {
    OrderedJson all;
    if (!overlays_) return all;

    for (const std::shared_ptr<const Overlay>& overlay : overlays_->all()) {
      const OverlayStatistics& graph = overlay->statistics();
      all[overlay->name()] = {
          {"members", graph.members},
          {"edges", graph.edges},
          {"degree", {{"min", graph.degree_min}, {"mean", graph.degree_mean()}, {"max", graph.degree_max}}},
          {"components", graph.components},
          {"largest_component", graph.largest_component},
          {"distance", {{"mean", graph.distance_mean()}, {"max", graph.diameter}, {"sampled", graph.sampled}}}};
    }
    return all;
  }

  std::string summary(const RunEnd& end) const override { return summary_figures(end).all(); }

  SummaryFigures summary_figures(const RunEnd&) const override {
    SummaryFigures figures;
    if (!overlays_) return figures;

    for (const std::shared_ptr<const Overlay>& overlay : overlays_->all()) {
      const OverlayStatistics& graph = overlay->statistics();
      const std::string degree =
          graph.degree_min == graph.degree_max
              ? std::to_string(graph.degree_max)
              : fmt::format("{} to {}, mean {:.1f}", graph.degree_min, graph.degree_max, graph.degree_mean());
      figures.new_line();
      figures.add_key(fmt::format("{}: {}, degree {} · {} · distance {:.2f} mean, {} longest{}", overlay->name(),
                                  counted(graph.members, "member"), degree, counted(graph.components, "component"),
                                  graph.distance_mean(), graph.diameter, graph.sampled ? " (sampled)" : ""));
    }
    return figures;
  }

 private:
  const Overlays* overlays_;
};

const bool registered =
    OutcomeCatalog::add<OverlayOutcome>({.name = "overlay",
                                         .family = "any",
                                         .summary = "degrees, components and distances of each overlay graph",
                                         .traits = {.idle_when_silent = true}});

}  // namespace
}  // namespace conclave
