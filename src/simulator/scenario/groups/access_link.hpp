// The key `access_link` of a group: the link of its hosts, where that differs from the platform's.
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "simulator/scenario/scenario.hpp"

namespace conclave {

struct Draft;

/// The platform supplies whatever is not given.
struct AccessLinkSection {
  std::optional<Bandwidth> bandwidth;
  std::optional<Bandwidth> upload;
  std::optional<Bandwidth> download;
  std::optional<Duration> latency;
  static const ParamTable& params();

  std::optional<Bandwidth> from_host() const { return upload ? upload : bandwidth; }
  std::optional<Bandwidth> to_host() const { return download ? download : bandwidth; }
};

template <>
struct ParamType<std::shared_ptr<const AccessLinkSection>> {
  static std::string name() { return "section"; }
  static std::string schema() { return AccessLinkSection::params().schema(); }
  static std::optional<std::shared_ptr<const AccessLinkSection>> read(const Value& value, Diagnostics& diagnostics);
  static Value write(const std::shared_ptr<const AccessLinkSection>& link);
};
template <>
struct SectionOf<std::shared_ptr<const AccessLinkSection>> : SectionOf<AccessLinkSection> {};

/// Reports an `access_link` on a SimGrid platform file. `entry` is the group as written. Requires the platform.
void check_access_link(const GroupSection& group, const Value& entry, Draft& draft);

/// Notes the settings of the platform that every group replaces. Requires a valid platform and valid groups.
void note_replaced_platform_keys(Draft& draft);

}  // namespace conclave
