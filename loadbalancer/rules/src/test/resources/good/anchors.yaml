services:
  a:
    require: &prod {env: prod}
    outlierDetection: &patient {maxEjection: 20s}
  b:
    require: *prod
    outlierDetection: *patient
