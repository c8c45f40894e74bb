#include "simulator/run/judge/advisers.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <string>
#include <utility>

#include "core/results/layer_warning_source.hpp"
#include "simulator/engine/run.hpp"
#include "simulator/scenario/scenario.hpp"

namespace conclave {

namespace {

/// Adds the texts of a checker or source that overrides warnings() or notes().
Advisories with_bare_texts(Advisories advisories, const std::vector<std::string>& warnings,
                           const std::vector<std::string>& notes) {
  const auto add = [](std::vector<Advisory>& list, const std::vector<std::string>& texts) {
    const std::vector<std::string> known = texts_of(list);
    for (const std::string& text : texts)
      if (std::ranges::find(known, text) == known.end()) list.emplace_back(text);
  };
  add(advisories.warnings, warnings);
  add(advisories.notes, notes);
  return advisories;
}

void show_layers(const Scenario& scenario, LayerWarningSource& source) {
  for (std::size_t i = 0; i < scenario.groups.size(); i++)
    for (const LayerCatalog::Chosen& layer : scenario.groups[i].layers)
      source.on_layer(scenario.roster.groups()[i], layer);
}

}  // namespace

WarningSources::WarningSources(const Scenario& scenario, RunOptions& options) {
  for (const WarningSourceInfo& source : warning_sources())
    if (has_family(scenario, source.family)) sources_.push_back(source.make());

  for (const auto& source : sources_) {
    options.observers.push_back(source.get());
    options.on_idle.emplace_back([listener = source.get()] { listener->note_idle_end(); });
    if (auto* of_layers = dynamic_cast<LayerWarningSource*>(source.get())) show_layers(scenario, *of_layers);
  }
}

void WarningSources::advise(const RunFacts& facts, Advisories& advisories) const {
  for (const auto& source : sources_)
    advisories.add(with_bare_texts(source->advisories(facts), source->warnings(facts), source->notes(facts)));
}

std::vector<ReachedCode> WarningSources::reached() const {
  std::vector<ReachedCode> all;
  for (const auto& source : sources_)
    for (ReachedCode& code : source->reached()) all.push_back(std::move(code));
  return all;
}

Advisories advisories_of(const Checker& checker) {
  return with_bare_texts(checker.advisories(), checker.warnings(), checker.notes());
}

void add_checker_advisories(const CheckerSet& checkers, std::span<const CheckResult> results, Advisories& advisories) {
  for (std::size_t i = 0; i < results.size(); i++) {
    const CheckResult& check = results[i];
    Advisories own = advisories_of(checkers[i]);
    if (!check.passes()) own.warnings.clear();

    const auto name_check = [&check](Advisory& advisory) {
      advisory.text = fmt::format("`{}`: {}", check.name(), advisory.text);
      advisory.values.emplace_back("check", check.name());
    };
    std::ranges::for_each(own.warnings, name_check);
    std::ranges::for_each(own.notes, name_check);
    advisories.add(own);
  }
}

}  // namespace conclave
