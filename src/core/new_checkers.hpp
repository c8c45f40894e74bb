// Built-in checkers whose names were free in an earlier release, so that a user's checker can have one of them. That
// checker keeps the name, and the built-in one is then named `built_in_NAME`.
#pragma once

#include <string_view>

#include "core/component.hpp"

namespace conclave {

/// Registers a checker like CheckerCatalog. An entry of that catalog is permanent unless it is declared, so these
/// checkers have a catalog of their own, to which a declared entry forwards.
class NewCheckerCatalog {
 public:
  template <class T>
  static bool add(ComponentInfo info) {
    const std::string_view name = info.name;
    info.name = make_second_name(name);
    return Catalog<Kind>::template add<T>(info) && publish(name, &Catalog<Kind>::configure);
  }

  /// Frees the name for a user's checker. Returns false unless one of these checkers has it now.
  static bool yield_name(std::string_view name);
  /// Takes back the names whose checkers have been withdrawn.
  static void reclaim_names();
  /// The name that a built-in checker has now.
  static std::string_view current_name(std::string_view name);

  using Configure = CheckerCatalog::Chosen (*)(std::string_view name, const Value& written, Diagnostics&);

 private:
  struct Kind : CheckerKind {};

  /// The result lives as long as the process.
  static std::string_view make_second_name(std::string_view name);
  static bool publish(std::string_view name, Configure configure);
};

}  // namespace conclave
