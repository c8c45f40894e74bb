// Registers `copy_of_NAME` for each consensus protocol that serves clients or broadcasts. A copy has the code, the
// options, the traits, the promises and the timers' names of its original, and nothing else: code that compares names
// treats it differently.

#include <deque>
#include <string>
#include <vector>

#include "core/catalog.hpp"
#include "core/promises.hpp"
#include "core/timer_names.hpp"

namespace conclave {
namespace {

std::vector<TimerName> timers_of(const std::string& protocol) {
  std::vector<TimerName> timers;
  for (std::uint32_t key_name = 0; const TimerName* timer = find_timer_name(protocol, key_name); key_name++)
    timers.push_back(*timer);
  return timers;
}

void declare_copy(ComponentInfo info) {
  static std::deque<std::string> names;
  const std::string original(info.name);
  const std::string& name = names.emplace_back("copy_of_" + original);
  info.name = name;
  ProtocolCatalog::declare(info, *info.params, [original, name](const Value& written, Diagnostics& diagnostics) {
    ProtocolCatalog::Chosen chosen = ProtocolCatalog::configure(original, written, diagnostics);
    chosen.name = name;
    return chosen;
  });
  declare_timers(name, timers_of(original));
  declare_promises(name, Promises(promises_of(original)));
}

bool declare_copies() {
  // NOLINTNEXTLINE(performance-unnecessary-copy-initialization): declaring a copy extends the list
  const std::vector<ComponentInfo> originals = all_components();
  for (const ComponentInfo& info : originals)
    if (info.kind == ProtocolKind::kName && info.family == "consensus" && !info.traits.client) declare_copy(info);
  return true;
}

const bool registered = declare_copies();

}  // namespace
}  // namespace conclave
