#include "campaigns/fuzz/properties.hpp"

#include <algorithm>
#include <cmath>
#include <cstdlib>

#include "core/catalog.hpp"
#include "core/faults/raw_bytes.hpp"
#include "core/text/decimal.hpp"
#include "simulator/scenario/document/yaml.hpp"
#include "simulator/scenario/load.hpp"

namespace conclave::fuzz {

namespace {

/// Changes all that can be changed, in records within records too.
struct ChangeAll final : FieldEditor {
  void agent(std::string_view, AgentId& value) override { value = AgentId{index(value) + 1}; }
  void number(std::string_view, std::uint64_t& value) override { value = ~value; }
  void flag(std::string_view, bool& value) override { value = !value; }
  void duration(std::string_view, Duration& value) override { value = Duration(~value.count()); }
  void digest(std::string_view, Digest& value) override { value.bytes[0] ^= 1; }
  void text(std::string_view, std::string& value) override { value += '!'; }
  bool enters(const Record&) override { return true; }
};

}  // namespace

std::string broken_by_message(std::string_view bytes) {
  const RecordPtr record = decode_record(bytes);
  if (!record) return {};
  if (record->encode().bytes != bytes) return "it does not encode to the bytes that it was decoded from";
  if (record->json().empty() || record->text().empty()) return "it does not print";

  ChangeAll change;
  const RecordPtr changed = record->type->edit(*record, change);
  const std::string changed_bytes = changed->encode().bytes;
  const RecordPtr again = decode_record(changed_bytes);
  if (!again || again->encode().bytes != changed_bytes) return "edited, it does not survive the wire";

  static const KeyRing keys(SignatureScheme::modelled, 1, 4);
  Crypto crypto(keys, AgentId{1}, {});
  if (crypto.sign_again(*record)->type != record->type) return "signed again, it is of another kind";
  return {};
}

std::string broken_by_number(std::string_view text) {
  const std::string number(text);
  const long double exact_ns = std::strtold(number.c_str(), nullptr) * 1e9L;
  Duration read{};
  if (parse(number + "s", read))
    return exact_ns > 500 && exact_ns < kLongestDuration.count() ? "`" + number + "s` is refused" : "";
  const long double change = std::abs(static_cast<long double>(read.count()) - exact_ns);
  return change > std::min(0.51L, exact_ns * 0.0010001L) ? "`" + number + "s` is misread" : "";
}

std::string broken_by_scenario(std::string_view text) {
  for (std::string_view rest = text; !rest.empty();) {
    const std::string_view before = rest;
    if (!Decimal::take(rest))
      rest.remove_prefix(1);
    else if (std::string broken = broken_by_number(before.substr(0, before.size() - rest.size())); !broken.empty())
      return broken;
  }
  const Loaded loaded = load_scenario_text(text, "fuzz.yaml");
  if (!loaded.scenario) return loaded.errors.empty() ? "it is refused without a word" : "";
  const std::string resolved = write_yaml(loaded.scenario->resolved);
  const Loaded again = load_scenario_text(resolved, "fuzz.yaml");
  if (!again.scenario) return "its resolved form is refused:\n" + resolved + again.errors;
  if (write_yaml(again.scenario->resolved) != resolved) return "its resolved form does not resolve to itself";
  return {};
}

}  // namespace conclave::fuzz
