#include "core/derivation.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "core/roster.hpp"
#include "core/user_error.hpp"

namespace conclave {

namespace {

const Value& nothing_written() {
  static const Value nothing = Value::map();
  return nothing;
}

/// The name of an option that is in `written` and differs between the two resolved forms; empty if there is none.
std::string overridden(const Value& written, const Value& before, const Value& after) {
  for (const Value::Entry& entry : written.entries) {
    const Value* was = before.find(entry.key);
    const Value* is = after.find(entry.key);
    if (!was) continue;
    if (!is) return entry.key;

    if (!entry.value.is_map() || !was->is_map() || !is->is_map()) {
      if (!same_value(*was, *is)) return entry.key;
    } else if (const std::string inner = overridden(entry.value, *was, *is); !inner.empty()) {
      return entry.key + "." + inner;
    }
  }
  return {};
}

}  // namespace

bool is_given(const Value& written, std::string_view option) {
  if (!written.is_map()) return false;
  const std::size_t dot = option.find('.');
  const Value* value = written.find(option.substr(0, dot));
  if (!value) return false;

  // An option of a table's rows is given if any row has it.
  if (dot != std::string_view::npos && !value->items.empty() && value->items.front().is_map())
    return std::ranges::any_of(value->items, [&](const Value& row) { return is_given(row, option.substr(dot + 1)); });

  // A section may have a short form, such as a single word, which sets all of it.
  return dot == std::string_view::npos || !value->is_map() || is_given(*value, option.substr(dot + 1));
}

AgentRange everyone(const Deployment& deployment) {
  return {AgentId{0}, deployment.roster.size()};
}

Duration rounded_up(Duration duration) {
  if (duration >= kLongestDuration) return kLongestDuration;
  std::int64_t step = 1;
  while (duration.count() > 100 * step) step *= 10;
  return std::min(Duration((duration.count() + step - 1) / step * step), kLongestDuration);
}

bool same_value(const Value& a, const Value& b) {
  const auto same_entry = [](const Value::Entry& x, const Value::Entry& y) {
    return x.key == y.key && same_value(x.value, y.value);
  };
  return a.kind == b.kind && a.text == b.text &&
         std::equal(a.items.begin(), a.items.end(), b.items.begin(), b.items.end(), same_value) &&
         std::equal(a.entries.begin(), a.entries.end(), b.entries.begin(), b.entries.end(), same_entry);
}

Derivation::Derivation(const Deployment& deployment, std::string path, Advisories& advisories)
    : deployment_(&deployment), path_(std::move(path)), advisories_(&advisories), written_(&nothing_written()) {}

Derivation::Derivation(const Deployment& deployment, std::string path, std::vector<std::string>& warnings)
    : deployment_(&deployment), path_(std::move(path)), warnings_(&warnings), written_(&nothing_written()) {}

Derivation::Derivation(const Deployment& deployment, std::string path, std::vector<std::string>& warnings,
                       std::vector<std::string>& notes)
    : Derivation(deployment, std::move(path), warnings) {
  notes_ = &notes;
}

void Derivation::at_least(std::string_view option, Duration& value, Duration wanted) const {
  if (!given(option) && value < wanted) value = rounded_up(wanted);
}

void Derivation::at_least(std::string_view option, Duration& value, Duration wanted, Duration needed,
                          std::string_view reason) {
  at_least(option, value, std::max(wanted, needed));
  if (value >= std::min(needed, kLongestDuration)) return;

  warn("timer_too_short", option,
       fmt::format("is {}, but it needs at least {}, because {}", text(value), text(rounded_up(needed)), reason),
       {{"value_ns", value}, {"needed_ns", rounded_up(needed)}});
}

Advisory Derivation::about(std::string_view kind, std::string_view option, std::string_view text,
                           NamedValues values) const {
  const std::string name = option.empty() ? path_ : fmt::format("{}.{}", path_, option);
  values.emplace(values.begin(), "option", name);
  return {kind, fmt::format("`{}` {}", name, text), std::move(values)};
}

void Derivation::warn(std::string_view kind, std::string_view option, std::string_view text, NamedValues values) {
  Advisory warning = about(kind, option, text, std::move(values));
  if (warnings_) warnings_->push_back(warning.text);
  if (advisories_) advisories_->warnings.push_back(std::move(warning));
}

void Derivation::note(std::string_view kind, std::string_view option, std::string_view text, NamedValues values) {
  Advisory advice = about(kind, option, text, std::move(values));
  if (notes_) notes_->push_back(advice.text);
  if (advisories_) advisories_->notes.push_back(std::move(advice));
}

void Derivation::apply(std::string_view key, ProtocolCatalog::Chosen& protocol) {
  apply_in<ProtocolCatalog>(key, protocol);
}

void Derivation::apply(std::string_view key, LayerCatalog::Chosen& layer) {
  apply_in<LayerCatalog>(key, layer);
}

template <class Catalog>
void Derivation::apply_in(std::string_view key, typename Catalog::Chosen& chosen) {
  if (!chosen.derive) return;

  Derivation own = *this;
  own.path_ = fmt::format("{}.{}", path_, key);
  own.written_ = chosen.written.get();
  const Value options = chosen.derive(*deployment_, own);
  if (same_value(options, chosen.options)) return;

  if (const std::string name = overridden(*chosen.written, chosen.options, options); !name.empty())
    throw UserError(
        fmt::format("`{}.{}` is set, but the `derive` function of `{}` changed it", own.path_, name, chosen.name));

  // The component is built from the text, exactly as when the recorded scenario is run again.
  chosen.options = Value();  // The options can hold a large table, whose memory the new ones then reuse.
  Diagnostics diagnostics;
  typename Catalog::Chosen derived = Catalog::configure(chosen.name, options, diagnostics);
  if (diagnostics.empty()) derived.check(*deployment_, diagnostics);
  if (!diagnostics.empty()) {
    const Diagnostic& first = diagnostics.all().front();
    throw UserError(fmt::format("`{}` rejects the options derived for this platform: {}{}{}", own.path_, first.message,
                                first.hint.empty() ? "" : "; ", first.hint));
  }

  chosen = std::move(derived);
}

}  // namespace conclave
