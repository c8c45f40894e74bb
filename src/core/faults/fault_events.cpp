#include "core/faults/fault_events.hpp"

#include <array>
#include <utility>

#include "core/event.hpp"
#include "core/hosting/disk_events.hpp"

namespace conclave {

namespace {

/// The texts are part of fingerprints.
constexpr std::array<std::pair<FaultEffect, std::string_view>, 7> kEffectTexts{{
    {FaultEffect::crashed, "crashed"},
    {FaultEffect::restarted_with_state, "recovered, state kept"},
    {FaultEffect::restarted_from_disk, kRecoveredFromDisk},
    {FaultEffect::restarted_without_state, "recovered, state lost"},
    {FaultEffect::paused, "paused"},
    {FaultEffect::slowed, "slowed"},
    {FaultEffect::cut_off, "cut off"},
}};

}  // namespace

FaultEffect fault_effect(const Event& event) {
  if (event.kind == EventKind::stopped) return FaultEffect::host_off;
  if (event.kind == EventKind::restarted) return FaultEffect::host_on;
  const auto* fault = event.kind == EventKind::emitted ? event.record->as<FaultInjected>() : nullptr;
  return fault ? effect_of(fault->what) : FaultEffect::none;
}

FaultEffect effect_of(std::string_view what) {
  for (const auto& [effect, written] : kEffectTexts)
    if (written == what) return effect;
  // Users' behaviours may report a restart in their own words.
  return what.starts_with("recovered") ? FaultEffect::restarted_with_state : FaultEffect::other;
}

std::string_view effect_text(FaultEffect effect) {
  for (const auto& [known, written] : kEffectTexts)
    if (known == effect) return written;
  return {};
}

}  // namespace conclave
