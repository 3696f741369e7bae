apiRules:
  # The types of this assembly that applications use are in the namespace Sluice.
  - exclude:
      uidRegex: ^Sluice\.Protocol
      type: Namespace
  # Every type would list what it inherits from these.
  - exclude:
      uidRegex: ^System\.(Object|ValueType|Exception|Attribute)\.
      type: Member
